package view

// ShareLoaded: the leader of a partition has read the state of a share group. Reset means that no start offset was
// stored, so Start follows from share.auto.offset.reset.
type ShareLoaded struct {
	Group     string
	Partition TP
	Start     int64
	Reset     bool
}

// ShareState is the state of a record in a share group.
type ShareState string

// The states of records. An archiving record waits for its dead letter.
const (
	ShareAvailable    ShareState = "available"
	ShareAcquired     ShareState = "acquired"
	ShareAcknowledged ShareState = "acknowledged"
	ShareArchiving    ShareState = "archiving"
	ShareArchived     ShareState = "archived"
)

// ShareRecords is a range of offsets with one state. Last belongs to it.
type ShareRecords struct {
	First, Last int64
	State       ShareState
	Deliveries  int16
	Member      string // the holder of acquired records
	Expires     int64  // of its lock, in nanoseconds by the clock of the leader; only in a ShareWindow
}

// ShareCause is why records have changed their state.
type ShareCause string

// The causes. ShareReleased and ShareRejected are acknowledgements. A gap counts as a release.
const (
	ShareFetched  ShareCause = "fetched"
	ShareAccepted ShareCause = "accepted"
	ShareReleased ShareCause = "released"
	ShareRejected ShareCause = "rejected"
	ShareExpired  ShareCause = "expired" // the lock
	ShareClosed   ShareCause = "closed"  // the share session, or its connection
)

// ShareRecordsChanged: records of a share group have another state at the leader. An acknowledgement counts when it is
// stored. Member has caused the change; it is empty if a lock has expired.
type ShareRecordsChanged struct {
	Group     string
	Partition TP
	ShareRecords
	Cause   ShareCause
	AtLimit bool // this delivery is the last one that share.delivery.count.limit allows
}

// ShareWindow has the records of a share group that are in flight at the leader of a partition. All records below Start
// are final, and those after the last range were never delivered.
type ShareWindow struct {
	Start   int64
	Records []ShareRecords
}

func (ShareLoaded) FactName() string         { return "share-loaded" }
func (ShareRecordsChanged) FactName() string { return "share-records" }
