package monitor

// State is what the page shows of a cluster. Its lists are pages of longer ones.
type State struct {
	Cluster string `json:"cluster"` // its id
	// Separate is true if other brokers run in other processes. Offsets, records and groups are then only those that
	// the broker of this process has.
	Separate   bool     `json:"separate"`
	Brokers    []Broker `json:"brokers"`
	Faults     []Fault  `json:"faults"`
	Scheduled  int      `json:"scheduled"` // number of faults that have not begun; Faults has the first ones
	Health     Health   `json:"health"`    // of all topics
	TopicCount int      `json:"topicCount"`
	GroupCount int      `json:"groupCount"`

	Topics     []Topic `json:"topics"`
	TopicsPage Page    `json:"topicsPage"`
	Groups     []Group `json:"groups"`
	GroupsPage Page    `json:"groupsPage"`

	Topic *TopicDetail `json:"topic"` // null if none was requested, or it does not exist
	Group *GroupDetail `json:"group"` // the same
}

// Page is a part of a list.
type Page struct {
	From  int `json:"from"` // index of its first entry
	Size  int `json:"size"` // of a full page
	Total int `json:"total"`
}

// Broker is a node of the cluster.
type Broker struct {
	ID      int32  `json:"id"`
	Address string `json:"address"`
	Rack    string `json:"rack"`
	Local   bool   `json:"local"` // it runs in this process
	// State is up, starting, stopping, fenced, paused or down.
	State      string     `json:"state"`
	Controller bool       `json:"controller"` // it is the active controller
	Leads      int        `json:"leads"`      // number of partitions
	Replicas   int        `json:"replicas"`
	Listeners  []Listener `json:"listeners"`
}

// Listener is an advertised listener of a broker.
type Listener struct {
	Name     string `json:"name"`
	Protocol string `json:"protocol"`
	Address  string `json:"address"`
}

// Fault is a fault that is active or scheduled.
type Fault struct {
	Text     string  `json:"text"` // in the words of a schedule
	Action   string  `json:"action"`
	Brokers  []int32 `json:"brokers,omitempty"`  // of an active fault
	BeginsMs int64   `json:"beginsMs,omitempty"` // time until a scheduled fault begins
	EndsMs   int64   `json:"endsMs,omitempty"`   // time until an active fault ends by itself
}

// Health counts partitions.
type Health struct {
	Partitions      int `json:"partitions"`
	Unavailable     int `json:"unavailable"`     // without a leader, or its broker is down or paused
	UnderReplicated int `json:"underReplicated"` // others with a replica outside of the ISR
}

// Topic is the summary of a topic.
type Topic struct {
	Name     string `json:"name"`
	Internal bool   `json:"internal"`
	Replicas int    `json:"replicas"`
	Health   Health `json:"health"`
	// Records is the number of offsets from the log start offsets to the high watermarks.
	Records int64 `json:"records"`
	Bytes   int64 `json:"bytes"`   // of one replica of each partition
	Partial bool  `json:"partial"` // Records and Bytes lack partitions whose offsets are unknown
}

// TopicDetail is a topic with a page of its partitions.
type TopicDetail struct {
	Summary    Topic       `json:"summary"`
	Configs    []Config    `json:"configs"` // those that are set for the topic
	Partitions []Partition `json:"partitions"`
	Page       Page        `json:"page"`
	Chosen     Partition   `json:"chosen"` // the requested partition, or else the first one with records
}

// Config is a config of a topic.
type Config struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Partition is a partition of a topic.
type Partition struct {
	ID          int32    `json:"id"`
	Leader      int32    `json:"leader"` // -1: none
	LeaderEpoch int32    `json:"leaderEpoch"`
	Available   bool     `json:"available"`
	Replicas    []int32  `json:"replicas"`
	ISR         []int32  `json:"isr"`
	Offsets     *Offsets `json:"offsets"` // null: no broker of this process has a replica
}

// Offsets are the offsets of a partition, from its leader if possible.
type Offsets struct {
	Start  int64 `json:"start"`
	LSO    int64 `json:"lso"`
	HW     int64 `json:"hw"`
	End    int64 `json:"end"`
	Bytes  int64 `json:"bytes"`
	Broker int32 `json:"broker"` // that has the replica
	Stale  bool  `json:"stale"`  // this broker is paused or down
}

// Group is the summary of a group.
type Group struct {
	ID           string `json:"id"`
	Type         string `json:"type"`         // classic, consumer, share or streams
	ProtocolType string `json:"protocolType"` // of the members, such as consumer or connect
	State        string `json:"state"`
	Members      int    `json:"members"`
	Coordinator  int32  `json:"coordinator"`
	Stale        bool   `json:"stale"`   // the coordinator is paused or down
	Lag          *int64 `json:"lag"`     // null: no partition has a known lag
	Partial      bool   `json:"partial"` // the lag of some partitions is unknown
}

// GroupDetail is a group with pages of its members and partitions.
type GroupDetail struct {
	Summary     Group      `json:"summary"`
	Assignor    string     `json:"assignor"`
	Epoch       int32      `json:"epoch"` // generation or group epoch
	Members     []Member   `json:"members"`
	MembersPage Page       `json:"membersPage"`
	Positions   []Position `json:"positions"`
	Page        Page       `json:"page"`
}

// Member is a member of a group.
type Member struct {
	ID         string `json:"id"`
	Instance   string `json:"instance"`
	Client     string `json:"client"`
	Host       string `json:"host"`
	Partitions int    `json:"partitions"`
	Lag        *int64 `json:"lag"`
}

// Position is a partition that a group has assigned or has committed an offset for.
type Position struct {
	Topic     string   `json:"topic"`
	Partition int32    `json:"partition"`
	Committed *int64   `json:"committed"` // of a share group: its start offset
	HW        *int64   `json:"hw"`
	Lag       *int64   `json:"lag"`
	Member    string   `json:"member"` // its id; empty: the partition is not assigned, or the group is a share group
	Client    string   `json:"client"`
	Clients   []string `json:"clients,omitempty"` // the members of a share group that read the partition
}

// Records is a page of the records of a partition, by ascending offset.
type Records struct {
	Records []Record `json:"records"`
	Offsets Offsets  `json:"offsets"`
	Older   *int64   `json:"older"` // the parameter "before" for the previous page; null: there is none
	Newer   *int64   `json:"newer"` // the parameter "from" for the next page; null: there is none
}

// Record is a record or a transaction marker.
type Record struct {
	Offset      int64    `json:"offset"`
	TimestampMs int64    `json:"timestampMs"`
	AppendTime  bool     `json:"appendTime,omitempty"` // the broker has set the timestamp
	Key         *Blob    `json:"key"`
	Value       *Blob    `json:"value"`
	Headers     []Header `json:"headers"`     // the first ones
	HeaderCount int      `json:"headerCount"` // number of all
	Codec       string   `json:"codec,omitempty"`
	LeaderEpoch int32    `json:"leaderEpoch"`
	ProducerID  int64    `json:"producerId"`            // -1: none
	Transaction string   `json:"transaction,omitempty"` // open, committed or aborted
	Marker      string   `json:"marker,omitempty"`      // of a control record: commit, abort or control
	Error       string   `json:"error,omitempty"`       // why the records of the batch at this offset cannot be shown
}

// Header is a header of a record.
type Header struct {
	Key   Blob  `json:"key"`
	Value *Blob `json:"value"`
}

// Blob is the beginning of a key or a value.
type Blob struct {
	Text   string `json:"text"`             // in hexadecimal digits if Binary is set
	Binary bool   `json:"binary,omitempty"` // it is not UTF-8, or has control characters
	Size   int    `json:"size"`             // in bytes, of all of it
	Cut    bool   `json:"cut,omitempty"`
}

// API is an API for which there may be rules.
type API struct {
	Name   string   `json:"name"`
	Errors []string `json:"errors,omitempty"` // those that Kafka returns; missing: they are not known
}

// Names are the choices for a rule.
type Names struct {
	APIs   []API    `json:"apis"`
	Errors []string `json:"errors"`
}
