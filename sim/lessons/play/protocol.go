package play

// Command is what the page sends to the session: one JSON object with one field, and with Seq if it wants to know
// the result. A session without a server takes the same commands from postMessage.
type Command struct {
	Seq   int64    `json:"seq,omitempty"`   // returned in State.Seq and State.Error
	Do    string   `json:"do,omitempty"`    // an action now, as in a "do" line without its time: "kill n1 for 5s". Several lines are one step for Undo
	Speed *float64 `json:"speed,omitempty"` // virtual seconds per second; 0 pauses
	Step  bool     `json:"step,omitempty"`  // pause, and run until the next change that State shows
	GoTo  *int64   `json:"goto,omitempty"`  // µs: go back, or forward as fast as possible; then pause
	Undo  bool     `json:"undo,omitempty"`  // go to the latest action, and remove it and everything after it
	Story string   `json:"story,omitempty"` // start a story of State.Stories by its name
	Plan  string   `json:"plan,omitempty"`  // start a saved plan: its text
	Link  string   `json:"link,omitempty"`  // restore the session of a State.Link
	Reset bool     `json:"reset,omitempty"` // start the current story or plan again, without the actions of the person
	File  string   `json:"file,omitempty"`  // "plan" or "timeline": return a File. A server has GET /api/plan and /api/timeline instead
}

// File is what a session without a server sends after Command.File, in place of a State.
type File struct {
	File string `json:"file"` // as in the command
	Text string `json:"text"` // the saved plan, or the timeline page
}

// State is the whole state of the session at an instant. The session sends one if something has changed, at most 30
// in a second. Each replaces the previous one. Lists have a stable order.
type State struct {
	Seq   int64  `json:"seq,omitempty"`   // of the latest command with a number
	Error string `json:"error,omitempty"` // why that command did nothing, and what would be right

	At      int64   `json:"at"`                // µs
	End     int64   `json:"end"`               // µs: the latest instant that the session has reached; later than At after going back
	Speed   float64 `json:"speed"`             // chosen speed; 0: paused
	Pace    float64 `json:"pace"`              // measured speed; below Speed if the computer is too slow
	Busy    string  `json:"busy,omitempty"`    // "replaying": the session runs to another instant
	Over    bool    `json:"over,omitempty"`    // the run has ended: a rule was violated
	Seed    string  `json:"seed"`              // such as 0x000000000000002a
	Link    string  `json:"link"`              // the story, the actions and the instant, as the fragment of an address
	Sent    string  `json:"sent,omitempty"`    // what has become of the record that the person sent last
	Story   Story   `json:"story"`             // the story in progress; its Name is "" for a saved plan
	Stories []Story `json:"stories,omitempty"` // only in the first state of a connection

	Shares bool `json:"shares,omitempty"` // the cluster has the feature for share groups

	Verdict    Verdict     `json:"verdict"`
	Nodes      []Node      `json:"nodes"` // brokers, then controllers without a broker
	Topics     []string    `json:"topics"`
	Partitions []Partition `json:"partitions"` // without those of internal topics
	Producers  []Producer  `json:"producers"`
	Groups     []Group     `json:"groups"`
	Moving     []Moving    `json:"moving"` // requests and responses on their way
	Events     []Event     `json:"events"` // the latest ones, oldest first, at most 60
	Marks      []Mark      `json:"marks"`  // actions and faults, for the time strip
	Rate       Rate        `json:"rate"`
	Lines      []Line      `json:"lines"` // the "do" lines and faults of the plan, in their order
}

// Verdict is the headline of the page.
type Verdict struct {
	Tone     string `json:"tone"`     // "kept", "repeated", "failed" (sends), "waiting" (for progress), "allowed" (a loss, as configured) or "broken"
	Headline string `json:"headline"` // "n3 is down. Three partitions cannot acknowledge until the controller fences it, in 1.8 s."
	Rule     string `json:"rule"`     // "All guarantees have been kept so far."
}

// Story is an entry of the menu.
type Story struct {
	Name     string    `json:"name"`  // as in simrun story NAME
	Title    string    `json:"title"` // a few words
	Question string    `json:"question,omitempty"`
	Captions []Caption `json:"captions,omitempty"` // what can be seen, in the order of time; the last one is the answer
	Hints    []string  `json:"hints,omitempty"`    // what to try after the answer
}

// Caption is a sentence of a story. The page shows it from its instant on.
type Caption struct {
	At   int64  `json:"at"` // µs
	Text string `json:"text"`
}

// Node is a broker or controller.
type Node struct {
	Name       string   `json:"name"`            // "n1"
	State      string   `json:"state"`           // "up", "down", "paused", "stopping" or "starting"
	Since      int64    `json:"since"`           // µs: start of this state
	Until      int64    `json:"until,omitempty"` // µs: end of this state, if a fault has one
	Controller bool     `json:"controller"`      // the active controller
	Fenced     bool     `json:"fenced"`
	Fencing    int64    `json:"fencing,omitempty"` // µs: when the controller will fence it without a heartbeat
	Roles      string   `json:"roles"`             // "broker,controller", "broker" or "controller"
	Rack       string   `json:"rack,omitempty"`
	CutFrom    []string `json:"cutFrom,omitempty"` // nodes and clients that it cannot reach
	Faults     []string `json:"faults,omitempty"`  // other faults in progress: "slowdisk n3 for 4s"
}

// Partition is a partition with its replicas.
type Partition struct {
	Name     string    `json:"name"` // "orders-0"
	Topic    string    `json:"topic"`
	Index    int32     `json:"index"`
	Leader   string    `json:"leader"` // as the controller has committed it; "" without a leader, or while all nodes are down
	Epoch    int32     `json:"epoch"`  // leader epoch
	Start    int64     `json:"start"`  // log start offset
	HW       int64     `json:"hw"`     // high watermark, at the leader
	End      int64     `json:"end"`    // log end offset, at the leader
	Replicas []Replica `json:"replicas"`
	Records  []Record  `json:"records"` // the last ones of the leader's log, at most 40, oldest first
}

// Replica is a copy of a partition.
type Replica struct {
	Node   string `json:"node"`
	InSync bool   `json:"inSync"`
	Leads  bool   `json:"leads"` // the broker itself acts as the leader, also if the controller has elected another one
	HW     int64  `json:"hw"`
	End    int64  `json:"end"`
	Online bool   `json:"online"` // HW and End are the last known ones if it is not
}

// Record is a record in a log.
type Record struct {
	Offset   int64  `json:"offset"`
	Key      string `json:"key,omitempty"` // "" without a key
	Value    string `json:"value"`
	Producer string `json:"producer,omitempty"`
	Sent     int64  `json:"sent,omitempty"`    // µs
	Control  string `json:"control,omitempty"` // "commit" or "abort" for a transaction marker
}

// Producer is a producer client.
type Producer struct {
	Name    string   `json:"name"`
	State   string   `json:"state"`             // as Node.State, and "closed"
	Configs []string `json:"configs,omitempty"` // those that were set: "acks=all"
	Topic   string   `json:"topic,omitempty"`   // that it writes to by itself
	Rate    float64  `json:"rate"`              // records a second that it sends by itself
	Txn     string   `json:"txn,omitempty"`     // transactional.id
	Sent    int64    `json:"sent"`
	Acked   int64    `json:"acked"`   // 0 with acks=0
	Lost    int64    `json:"lost"`    // the producer got no error for them, but they are not in the log
	Waiting int64    `json:"waiting"` // without a result
	Failed  int64    `json:"failed"`
	To      []Sends  `json:"to"` // by partition, in the order of State.Partitions
	Error   string   `json:"error,omitempty"`
}

// Sends counts the records of a producer for one partition.
type Sends struct {
	Partition string  `json:"partition"`
	Rate      float64 `json:"rate"` // records a second, in the last second
	Waiting   int64   `json:"waiting"`
	Since     int64   `json:"since,omitempty"` // µs: when the oldest waiting record was sent
}

// Group is a consumer group or a share group.
type Group struct {
	Name       string     `json:"name"`     // group.id
	Protocol   string     `json:"protocol"` // "classic", "consumer" or "share"
	State      string     `json:"state"`    // at its coordinator: "stable", "rebalancing" or "empty"; or "no coordinator"
	Generation int32      `json:"generation"`
	Fixed      bool       `json:"fixed,omitempty"` // its members are clients of the plan, which no action can copy
	Members    []Member   `json:"members"`
	Positions  []Position `json:"positions"` // one for each partition of its topics
}

// Member is a consumer.
type Member struct {
	Name       string   `json:"name"`
	State      string   `json:"state"` // as Node.State, and "closed"
	Configs    []string `json:"configs,omitempty"`
	Outside    bool     `json:"outside,omitempty"` // the coordinator doesn't list it as a member
	Partitions []string `json:"partitions"`        // that the coordinator has assigned to it
	Received   int64    `json:"received"`
	Working    int64    `json:"working,omitempty"` // records that it has received and not processed
	Again      int64    `json:"again,omitempty"`   // records that the group had processed before
	Error      string   `json:"error,omitempty"`

	// Only of a share consumer: its acknowledgements that the brokers have stored.
	Accepted int64 `json:"accepted,omitempty"`
	Released int64 `json:"released,omitempty"`
	Rejected int64 `json:"rejected,omitempty"`
}

// Position is how far a group has read a partition.
type Position struct {
	Partition string `json:"partition"`
	Owner     string `json:"owner"`              // "" without one
	Offset    int64  `json:"offset"`             // next record to process, or -1 if unknown
	Committed int64  `json:"committed"`          // committed offset, or -1 without one
	Lag       int64  `json:"lag"`                // records below the high watermark that were not processed
	Skipped   int    `json:"skipped,omitempty"`  // records that the group is past and has not processed
	Lost      int    `json:"lost,omitempty"`     // those of them that came after its first position
	Repeated  int    `json:"repeated,omitempty"` // records that it has processed more than once

	// Only of a share group, which has no Owner and no Committed. Its Offset is the start offset: all earlier records are final.
	Readers []string `json:"readers,omitempty"` // the members that fetch from the partition
	Records []Shared `json:"records,omitempty"` // those in flight, and the latest archived ones; by offset
}

// Shared is a range of records with one state in a share group.
type Shared struct {
	First      int64  `json:"first"`
	Last       int64  `json:"last"`
	State      string `json:"state"` // "available", "acquired", "acknowledged", "archiving" or "archived"
	Deliveries int    `json:"deliveries"`
	Holder     string `json:"holder,omitempty"`  // of acquired records
	Expires    int64  `json:"expires,omitempty"` // µs: the end of its lock
}

// Moving is a request or response between two nodes. The page draws it between Sent and Arrives, also between two
// states.
type Moving struct {
	ID        int64  `json:"id"`
	What      string `json:"what"` // "produce", "ack", "replicate" (leader to follower), "deliver" (leader to consumer), "refuse", "commit", "heartbeat"
	From      string `json:"from"`
	To        string `json:"to"`
	Partition string `json:"partition,omitempty"`
	Records   int    `json:"records,omitempty"`
	Text      string `json:"text,omitempty"` // key and value of the first record
	Sent      int64  `json:"sent"`           // µs
	Arrives   int64  `json:"arrives"`        // µs; 0: it is lost or delayed for an unknown time
}

// Event is a sentence about something that happened.
type Event struct {
	ID        int64  `json:"id"` // 1, 2, 3 ...
	At        int64  `json:"at"` // µs
	Text      string `json:"text"`
	Tone      string `json:"tone,omitempty"` // "bad", "good", "action", or "" for everything else
	Node      string `json:"node,omitempty"` // node or client that it is about
	Partition string `json:"partition,omitempty"`
	Group     string `json:"group,omitempty"`
}

// Mark is an action or fault in the time strip.
type Mark struct {
	At    int64  `json:"at"`              // µs
	Until int64  `json:"until,omitempty"` // µs
	Text  string `json:"text"`
	Kind  string `json:"kind"` // "fault", "action" or "election"
}

// Rate has the acknowledged records over time. The last bar is not complete. Width doubles when there are more than
// 240 bars.
type Rate struct {
	Width int64   `json:"width"` // µs of one bar
	Acked []int64 `json:"acked"`
}

// Line is a line of the plan that a person can read and remove.
type Line struct {
	At   int64  `json:"at"`   // µs
	Text string `json:"text"` // "do 41.1s kill n3 for 5s"
	Past bool   `json:"past"` // it was executed before At
	Skip string `json:"skip,omitempty"`
}
