package timeline

// Doc is the data of the timeline page. sim/page/src/timeline/model.ts has the same model.
//
// Times are microseconds of virtual time. Nodes, partitions and groups are indexes into Nodes, Partitions and
// Groups, -1 for none. A column of many values, marked "differences", has the difference between each value and
// the one before it; the first value is a difference from 0.
type Doc struct {
	Format     int         `json:"format"` // 1
	Run        RunInfo     `json:"run"`
	Story      Story       `json:"story"`
	Violations []Violation `json:"violations"` // the one that the story is about first, then by time
	Allowed    []string    `json:"allowed"`    // losses that the configuration allows, one sentence each
	Faults     []Fault     `json:"faults"`
	Nodes      []Node      `json:"nodes"`
	Cuts       [][4]int64  `json:"cuts"`       // from, until, node, node: no packet passes from the first to the second; node -1: all
	Controller [][3]int64  `json:"controller"` // since, node (-1 none), quorum epoch
	Partitions []Partition `json:"partitions"`
	Sends      Sends       `json:"sends"`
	Reads      Reads       `json:"reads"`
	Commits    Commits     `json:"commits"`
	Keys       []string    `json:"keys,omitempty"`   // of records, see Sends.Key
	Values     []string    `json:"values,omitempty"` // of records, only their beginning, see Sends.Value
	Groups     []Group     `json:"groups"`
	Txns       []Txn       `json:"txns"`
	Disks      []DiskEvent `json:"disks"`
	Effects    []Effect    `json:"effects"`
	Requests   []Request   `json:"requests"` // the last ones before the violation that concern its subject, and the first ones after it
	Log        []Line      `json:"log"`
	Output     []Line      `json:"output,omitempty"` // of the programs on machines
	Charts     []Chart     `json:"charts,omitempty"`
	Code       []Code      `json:"code,omitempty"`
}

// Code is a fact about the code of a service that belongs to the failure.
type Code struct {
	Text     string    `json:"text"`
	Excerpts []Excerpt `json:"excerpts"`
}

// Excerpt is a line of source, with the lines around it.
type Excerpt struct {
	Title string   `json:"title"`
	File  string   `json:"file,omitempty"` // the page merges the excerpts of a file where they overlap
	Line  int      `json:"line"`
	First int      `json:"first"`           // the number of Lines[0]
	Lines []string `json:"lines,omitempty"` // none if the source was not found
}

// Chart is a value over the time of the run.
type Chart struct {
	Title  string  `json:"title"` // of the charts that show the same value
	Name   string  `json:"name"`  // whose value it is
	Unit   string  `json:"unit"`  // record, or time
	Step   int64   `json:"step"`  // value i is that at the time i * Step
	Values []int64 `json:"values"`
}

// RunInfo identifies the run, and says how to repeat it.
type RunInfo struct {
	Title    string `json:"title"`
	Seed     string `json:"seed"`
	Scenario string `json:"scenario"`
	Mode     string `json:"mode"`
	Mutant   string `json:"mutant,omitempty"`
	Verdict  string `json:"verdict"`
	Sentence string `json:"sentence"`
	Hash     string `json:"hash"`
	Events   int64  `json:"events"`
	End      int64  `json:"end"`
	Ended    int64  `json:"ended"`  // the test or the session ended here, and the rest is how the run would have gone on; or 0
	Healed   int64  `json:"healed"` // when the run ended all faults, or 0
	Acked    int64  `json:"acked"`  // number of acknowledged records
	Replay   string `json:"replay"` // command that repeats the run
	Plan     string `json:"plan"`
	// Outside means that only clients have observed a real cluster: logs and faults are unknown, and a broker is fenced
	// while the metadata lacks it.
	Outside bool `json:"outside,omitempty"`
}

// Story says what went wrong, and which events led to it.
type Story struct {
	Tone      string `json:"tone"` // broken, allowed (a loss that the configuration allows), kept, open (no verdict)
	Headline  string `json:"headline"`
	Rule      string `json:"rule"`
	Name      string `json:"name"`    // of the rule: what a violation is, in a few words
	Promise   string `json:"promise"` // what Kafka guarantees, one short sentence
	Cause     string `json:"cause,omitempty"`
	Should    string `json:"should,omitempty"`
	API       string `json:"api,omitempty"` // of the request that is a service's wrong act
	At        int64  `json:"at"`            // instant of the wrong act, or of the loss
	Steps     []Step `json:"steps"`
	Partition int    `json:"partition"` // the one that the story is about
	Group     int    `json:"group"`
	Offset    int64  `json:"offset"` // -1 none
	Record    int    `json:"record"` // a record that shows the failure, an index into the columns of Sends, -1 none
	From      int64  `json:"from"`   // [From, To) are the lost offsets of Partition, if the story tells a loss
	To        int64  `json:"to"`
	Holder    int    `json:"holder"` // the leader that had them
	Until     int64  `json:"until"`  // when they were lost
	Count     int    `json:"count"`  // number of lost acknowledged records in this range; 0 without one
}

// Step is one event that led to the failure, with the lane that shows it.
type Step struct {
	At        int64  `json:"at"`
	Text      string `json:"text"`
	Node      int    `json:"node"`
	Partition int    `json:"partition"`
	Group     int    `json:"group"`
	Lane      string `json:"lane"`            // nodes, partition, group
	Wrong     bool   `json:"wrong,omitempty"` // the wrong act; one step of a story with the tone broken has it
}

// Violation is a broken rule.
type Violation struct {
	Rule      string   `json:"rule"`
	Name      string   `json:"name"`
	At        int64    `json:"at"`
	Reason    string   `json:"reason"` // what the checker found, one sentence
	Events    []string `json:"events,omitempty"`
	Promise   string   `json:"promise"`
	Node      int      `json:"node"` // the broker that did it
	Client    int      `json:"client"`
	Partition int      `json:"partition"`
	Group     int      `json:"group"`
	Offset    int64    `json:"offset"` // -1 none
}

// Fault is a fault of the run.
type Fault struct {
	Text    string `json:"text"` // as in the plan
	Action  string `json:"action"`
	Nodes   []int  `json:"nodes"`
	From    int64  `json:"from"`
	To      int64  `json:"to"`
	Skipped string `json:"skipped,omitempty"` // why it was not injected
	Told    bool   `json:"told,omitempty"`    // a step of the story is about it
}

// Node is a broker, a client of the plan, or a replica of a user's service.
type Node struct {
	Name    string     `json:"name"`
	Kind    string     `json:"kind"` // broker, controller, service, or the role of a client: producer, consumer, worker, lister ...
	Service string     `json:"service,omitempty"`
	Acks    string     `json:"acks,omitempty"`  // of a producer: 0, 1, all
	Group   string     `json:"group,omitempty"` // that a client belongs to
	Life    [][2]int64 `json:"life"`            // since, 0 down 1 up 2 paused 3 stopping 4 finished (a client has done its work)
	Fence   [][2]int64 `json:"fence,omitempty"` // since, 1 fenced 0 not, as committed by the controller
	Joins   [][2]int64 `json:"joins,omitempty"` // registrations of a broker's processes: at, 1 after a clean shutdown 0 not
}

// Partition is a partition, or the metadata log.
type Partition struct {
	Name     string     `json:"name"`
	Topic    string     `json:"topic"`
	Internal bool       `json:"internal,omitempty"`
	Quorum   bool       `json:"quorum,omitempty"` // the metadata log: its log ends are those that are synced
	MinISR   int        `json:"minISR,omitempty"` // min.insync.replicas at the start
	Replicas []int      `json:"replicas"`         // all that it ever had; Meta has the current ones
	Meta     []Meta     `json:"meta"`
	Leads    [][5]int64 `json:"leads"`            // since, node, leader epoch, log end (start offset of the epoch), high watermark
	Cuts     [][4]int64 `json:"truncated"`        // at, node, from the log end, to
	Starts   [][3]int64 `json:"starts"`           // at, node, new log start offset
	Moves    [][4]int64 `json:"moves,omitempty"`  // at, node, from log directory, to log directory
	Logs     []Log      `json:"logs"`             // in the order of Replicas
	Caches   []Cache    `json:"caches,omitempty"` // only of the partition that the story is about
	Txns     []PartTxn  `json:"txns,omitempty"`   // the same
	Opened   [][2]int64 `json:"opened,omitempty"` // the same: at, node: the recovery of its log ended
}

// Cache is the leader epoch cache of a replica from a time on.
type Cache struct {
	At     int64      `json:"t"`
	Node   int        `json:"n"`
	Epochs [][2]int64 `json:"e"` // leader epoch, start offset
}

// PartTxn is a transaction in the log of a partition.
type PartTxn struct {
	From      int64 `json:"from"` // when the leader appended its first record
	To        int64 `json:"to"`   // when the leader appended its marker, or lost it; -1 open
	First     int64 `json:"first"`
	Marker    int64 `json:"marker"` // offset, -1 none
	Committed bool  `json:"committed,omitempty"`
	Producer  int64 `json:"producer"` // producer id
	Client    int   `json:"client"`
}

// Meta is a committed change of a partition.
type Meta struct {
	At       int64 `json:"t"`
	Leader   int   `json:"l"` // -1 none
	Epoch    int32 `json:"e"`
	ISR      []int `json:"i"`
	ELR      []int `json:"r,omitempty"`
	Replicas []int `json:"p,omitempty"` // only if they changed
	Adding   []int `json:"a,omitempty"` // by a reassignment in progress
	Unclean  bool  `json:"u,omitempty"`
	Removed  bool  `json:"d,omitempty"` // the topic was deleted
}

// Log is one replica: when its log end and its own high watermark changed, and to what. All are differences.
// The values are steps: each holds until the next one. In a very large run, logs that the story is not about have
// their values only every few milliseconds.
type Log struct {
	EndT []int64 `json:"et"`
	EndV []int64 `json:"ev"`
	HwT  []int64 `json:"ht"`
	HwV  []int64 `json:"hv"`

	KnownT []int64 `json:"kt,omitempty"` // the fetch offset that the leader has recorded for this replica, -1 none;
	KnownV []int64 `json:"kv,omitempty"` // only of the partition that the story is about
}

// Sends has the records that producers sent, in the order in which they sent them.
type Sends struct {
	T         []int64     `json:"t"`    // differences
	Took      []int64     `json:"took"` // until the outcome, -1 none
	Client    []int       `json:"client"`
	Partition []int       `json:"partition"`
	Offset    []int64     `json:"offset"`           // differences; -1 unknown
	Outcome   []int       `json:"outcome"`          // 0 none, 1 acknowledged, 2 failed, 3 unknown, 4 sent with acks=0
	Fate      []int       `json:"fate"`             // 0 in the log at the end, 1 lost, 2 removed by retention or deletion, 3 unknown
	LostBy    map[int]int `json:"lostBy,omitempty"` // of a lost record: the first leader without it, an index into Partition.Leads
	Instance  []int64     `json:"instance"`         // differences; with Counter the id of the record
	Counter   []int64     `json:"counter"`          // differences
	Key       []int       `json:"key,omitempty"`    // indexes into Keys, -1 none; only in tests of a user's clients
	Value     []int       `json:"value,omitempty"`  // indexes into Values, -1 none; the same
}

// Reads has the records that consumers received. Consecutive records that came together are one entry.
type Reads struct {
	T         []int64 `json:"t"` // differences
	Client    []int   `json:"client"`
	Partition []int   `json:"partition"`
	Offset    []int64 `json:"offset"` // of the first; differences
	Count     []int   `json:"count"`
	Again     []int   `json:"again"` // entries that the group had processed before
}

// Commits has the offsets that groups committed.
type Commits struct {
	T         []int64 `json:"t"` // differences
	Client    []int   `json:"client"`
	Partition []int   `json:"partition"`
	Offset    []int64 `json:"offset"`  // differences
	Outcome   []int   `json:"outcome"` // as in Sends
}

// Group is a consumer group.
type Group struct {
	Name        string       `json:"name"`
	Generations []Generation `json:"generations"`
	Unsettled   []Line       `json:"unsettled"`         // a rebalance began, and why
	Gone        []Line       `json:"gone"`              // a member was removed, and why; replaced: its client has a newer member id
	Owned       [][4]int64   `json:"owned"`             // from, until, client, partition; it ends when the coordinator removes the member
	Skipped     [][4]int64   `json:"skipped,omitempty"` // at, partition, first offset, count: records that it moved past and never processed
}

// Generation is a generation of a group: when it began, and when its assignment was stored (0: never).
type Generation struct {
	At      int64    `json:"t"`
	Stable  int64    `json:"stable"`
	Number  int32    `json:"n"`
	Members []int    `json:"members"` // one entry a member: the same client twice if it has two; -1 unknown
	IDs     []string `json:"ids"`     // member ids, in the order of Members
}

// Txn is a transaction.
type Txn struct {
	Client     int    `json:"client"`
	From       int64  `json:"from"`
	To         int64  `json:"to"`     // until its end was confirmed, or the end of the run
	Result     string `json:"result"` // committed, aborted, failed, unknown, open
	Partitions []int  `json:"partitions"`
}

// DiskEvent is a failure of a disk, or damage to its files.
type DiskEvent struct {
	At        int64  `json:"t"`
	Node      int    `json:"n"`
	Dir       int    `json:"dir"` // number of the log directory, -1 unknown
	Partition int    `json:"partition"`
	What      string `json:"what"` // failed, damaged, lost (by a power failure), emptied, offline
	Text      string `json:"s"`
}

// Effect is something that a replica of a user's service did in the outside world.
type Effect struct {
	At     int64  `json:"t"`
	Node   int    `json:"n"`
	Text   string `json:"s"`
	Record int    `json:"record"`          // the input record, an index into the columns of Sends, -1 unknown
	Wrong  bool   `json:"wrong,omitempty"` // the failure is about this effect
}

// Request is a request with its response, or an Operation, which has no To.
type Request struct {
	At        int64  `json:"t"`
	Took      int64  `json:"took"` // -1 without a response
	From      int    `json:"from"`
	To        int    `json:"to"`
	API       string `json:"api"` // Produce, JoinGroup ...
	Partition int    `json:"partition"`
	Group     int    `json:"group"`
	Text      string `json:"s"`      // its important fields
	Result    string `json:"result"` // fields of the response, or the name of its error
	Wrong     bool   `json:"wrong,omitempty"`
}

// Line is something that a program logged or reported.
type Line struct {
	At   int64  `json:"t"`
	Node int    `json:"n"`
	Text string `json:"s"`
}
