package scenario

import (
	"slices"

	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
	"trial/internal/mutant"
	"trial/sim/cluster/plan"
)

// Difficulty is the expected number of seeds until a mutant is detected.
type Difficulty string

// The difficulties.
const (
	Easy   Difficulty = "easy"   // up to about 20 seeds of the scenario mixed
	Medium Difficulty = "medium" // up to about 1,000
	Hard   Difficulty = "hard"   // more, or a scenario of its own
)

// Quarry describes a mutant, with the rules that should detect it.
type Quarry struct {
	ID   string
	What string // description in one line
	// Rules are the expected rules for this kind of bug; none if it was planted without knowledge of the rules.
	Rules []string
	// Added are other rules that may be violated first, each with its reason.
	Added      []AddedRule
	Difficulty Difficulty
	Needs      string // broker config to enable: the bug is in behaviour that is off by default
	Scenario   string // scenario for the seed search; "" for mixed
	Lacks      string // situation that did not occur in any seed, if no seed detects the mutant
}

// AddedRule is an additional rule for a mutant.
type AddedRule struct{ Rule, Why string }

// Counts reports whether the mutant is detected if this rule is violated first. Without expected rules,
// every rule counts.
func (q *Quarry) Counts(rule string) bool {
	if len(q.Rules)+len(q.Added) == 0 {
		return true
	}
	return slices.Contains(q.Rules, rule) || slices.ContainsFunc(q.Added, func(a AddedRule) bool { return a.Rule == rule })
}

// FindQuarry returns the mutant with an id.
func FindQuarry(id string) (*Quarry, bool) {
	q := xslices.Find(Quarries, func(q *Quarry) bool { return q.ID == id })
	return q, q != nil
}

// Quarries lists the mutants in the order of the catalogue.
var Quarries = []Quarry{
	{ID: mutant.LOG01, What: "a new segment is synced, but not the directory with its name", Rules: []string{"W23", "W18", "L3"}, Difficulty: Easy},
	{ID: mutant.LOG02, What: "a small file is renamed to its final name before its content is synced", Rules: []string{"W23", "W18", "W15", "V2"}, Added: []AddedRule{{"V1", "as V2, if so many nodes do not start that no controller is elected"}}, Difficulty: Easy},
	{ID: mutant.LOG03, What: "after a truncation the leader epoch checkpoint is written without a sync, and a restart trusts the file", Rules: []string{"W23", "W19", "W1", "C1"}, Difficulty: Hard, Scenario: "restarts"},
	{ID: mutant.LOG04, What: "the clean-shutdown marker is deleted only after all logs are loaded", Rules: []string{"W18", "L9"}, Added: []AddedRule{{"W19", "this recovery has not read the end of the log, so the epoch cache lacks its leader epochs"}}, Difficulty: Hard, Scenario: "restarts"},
	{ID: mutant.LOG05, What: "recovery treats the data that it keeps as durable, without a sync", Rules: []string{"W23", "W18"}, Difficulty: Hard, Scenario: "restarts"},
	{ID: mutant.LOG06, What: "the producer snapshot is not synced, and a corrupt one is accepted", Rules: []string{"W16", "W18", "L2"}, Difficulty: Hard},
	{ID: mutant.LOG07, What: "a short write counts as complete", Rules: []string{"W18", "W1", "C1", "L9"}, Added: []AddedRule{{"W20", "a fetch returns the bytes at a position that the batch never reached"}, {"W3", "recovery ends the log at the short batch, although the replica is in sync"}}, Difficulty: Easy},
	{ID: mutant.LOG08, What: "a log accepts more appends after a failed one", Rules: []string{"L1", "W18", "W1"}, Added: []AddedRule{
		{"V4", "the replica with the failed append stays offline while its broker continues, so it never returns to the ISR"},
		{"V5", "the same for clients: the log of the leader is neither closed nor usable, so produce requests fail"},
	}, Difficulty: Medium},
	{ID: mutant.LOG10, What: "the upper bound of a waiting fetch is the log end offset, which is read again after a concurrent append", Rules: []string{"L7", "W6"}, Difficulty: Easy},
	{ID: mutant.LOG11, What: "if a segment is rolled when the high watermark equals the log end, the high watermark does not limit reads of the new segment", Rules: []string{"L7", "W6"}, Difficulty: Medium},
	{ID: mutant.LOG12, What: "the log end offset of a log that has lost all its records is 0 after a restart", Rules: []string{"L1", "W18"}, Difficulty: Medium},
	{ID: mutant.LOG13, What: "leader epoch 0 is missing when the epoch cache is rebuilt", Rules: []string{"W19", "W1"}, Difficulty: Medium},
	{ID: mutant.LOG15, What: "with each new segment the cleaner loses the list of transactions with data in earlier segments, and removes their markers", Rules: []string{"T2", "T3", "W17"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.LOG16, What: "the cleaner identifies the last batch of a producer by its sequence number alone", Rules: []string{"W16", "L2"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.LOG17, What: "the cleaner removes the last batch of a run, and with it the end of a log", Rules: []string{"L1", "W1", "C1"}, Added: []AddedRule{{"W17", "checks the cleaned log itself; L1 and C1 check replicas that are copied from it"}, {"W18", "a cleaned segment without its last batch looks like one that has lost its end, so after a power failure all later segments count as lost"}, {"V4", "a replica that copies such a log never reaches its end, because no batch has that offset any more, and stays out of the ISR"}}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.LOG18, What: "a flush that completes late sets the durable offset back", Rules: []string{"W5", "V5"}, Difficulty: Easy},
	{ID: mutant.REP01, What: "a new follower truncates to its own high watermark, which may be too low", Rules: []string{"L3", "W2", "W13"}, Added: []AddedRule{{"W3", "reports the in-sync replica at the same time as W13 reports its truncation"}}, Difficulty: Easy},
	{ID: mutant.REP02, What: "the response to OffsetForLeaderEpoch has no epoch, and the follower does not compare epochs", Rules: []string{"W1", "C1", "L1"}, Added: []AddedRule{{"W3", "detects a replica that joins the ISR with divergent records when the high watermark moves; C1 detects it at the end"}, {"W19", "detects the wrong response itself"}}, Difficulty: Medium},
	{ID: mutant.REP03, What: "fetch requests are not checked for a stale leader epoch", Rules: []string{"W2", "W4", "L3", "L7"}, Added: []AddedRule{{"R5", "checks the response itself"}}, Difficulty: Medium},
	{ID: mutant.REP04, What: "a replica joins the ISR below the start offset of the leader epoch", Rules: []string{"W3", "W11", "L3"}, Difficulty: Medium},
	{ID: mutant.REP05, What: "a leader keeps the fetch offsets of its followers in its next leader epoch", Rules: []string{"W11", "W3", "L3"}, Added: []AddedRule{{"W4", "the high watermark passes a replica that has not fetched in this leader epoch, before a replica without these records is in the ISR"}, {"W30", "the leader also keeps the time of an old fetch, and so removes a follower too early"}}, Difficulty: Hard, Scenario: "reassignment"},
	{ID: mutant.REP06, What: "the high watermark does not wait for a replica that is about to join the ISR", Rules: []string{"W4", "W3", "L3"}, Difficulty: Medium},
	{ID: mutant.REP07, What: "the controller accepts ISR changes with an old partition epoch", Rules: []string{"W8", "W3", "W10"}, Difficulty: Medium},
	{ID: mutant.REP09, What: "replicas that are fenced or in a controlled shutdown may join the ISR", Rules: []string{"W10", "V5"}, Added: []AddedRule{{"W11", "reports the proposal, before the controller accepts it"}}, Difficulty: Easy},
	{ID: mutant.REP11, What: "the leader counts the fetch of a follower although the response tells it to truncate", Rules: []string{"W4", "W3", "L3"}, Difficulty: Medium},
	{ID: mutant.REP12, What: "after a response without records, a follower sends no epoch of its last record", Rules: []string{"W1", "C1"}, Added: []AddedRule{{"W13", "Trial's leader treats a replica without a leader epoch as empty and lets it restart its log. So the divergent records are removed, but committed ones, too"}, {"W3", "reports an in-sync replica at the same time as W13 reports its truncation"}}, Difficulty: Medium},
	{ID: mutant.REP13, What: "the epoch cache gets a new leader epoch only with its first record", Rules: []string{"W19", "W1", "C1"}, Difficulty: Easy},
	{ID: mutant.REP14, What: "a follower that gets the same leader again does not compare leader epochs", Rules: []string{"W1", "C1"}, Added: []AddedRule{{"W13", "as with REP-12, Trial's leader treats a replica without a leader epoch as empty, and committed records are removed"}}, Difficulty: Hard, Scenario: "elections"},
	{ID: mutant.REP15, What: "a truncation to the log end offset keeps the leader epochs that start there", Rules: []string{"V4", "V10", "W19"}, Difficulty: Medium},
	{ID: mutant.REP16, What: "a log that restarts at another offset keeps its high watermark", Rules: []string{"W6", "V3"}, Added: []AddedRule{{"ASSERT", "an assertion of the engine detects a high watermark outside of the log before any client reads from it"}}, Difficulty: Medium},
	{ID: mutant.REP17, What: "the leader records a failed fetch as a fetch at offset -1", Rules: []string{"W5", "W11", "V4"}, Added: []AddedRule{{"W4", "the leader counts a fetch that it has rejected because of its leader epoch; the effect on the ISR or the high watermark comes later"}}, Difficulty: Medium},
	{ID: mutant.REP18, What: "a new leader returns its high watermark as the latest offset although it may be too low", Rules: []string{"L8", "P1"}, Added: []AddedRule{{"LIN", "LIN and P1 both check linearizability; LIN does so in linear time"}, {"W6", "detects the response even if no client has seen a higher offset"}}, Difficulty: Easy},
	{ID: mutant.REP19, What: "a fetch session loses the leader epochs of its requests", Rules: []string{"W21", "W2", "W4"}, Added: []AddedRule{{"L8", "detects in the session of a consumer what W4 detects in that of a follower: the high watermark is from another leader epoch"}}, Difficulty: Medium},
	{ID: mutant.REP20, What: "the high watermark waits for followers that may not join the ISR", Rules: []string{"V5", "V4"}, Added: []AddedRule{{"V11", "detects that the high watermark waits as soon as a follower leaves; V4 and V5 detect it only if the follower never returns"}}, Difficulty: Easy},
	{ID: mutant.REP21, What: "writes are acknowledged with fewer replicas than min.insync.replicas", Rules: []string{"W12", "L3"}, Difficulty: Easy},
	{ID: mutant.REP22, What: "any live replica can be elected when no member of the ISR is alive", Rules: []string{"W2", "W3", "L3"}, Difficulty: Easy},
	{ID: mutant.REP23, What: "a broker stays eligible to lead after an unclean shutdown", Rules: []string{"W9", "W3", "L3"}, Added: []AddedRule{{"W2", "reports that the elected broker lacks committed records at the same time as W9 reports that it may not lead"}}, Difficulty: Medium},
	{ID: mutant.REP24, What: "a follower returns records up to its log end to consumers", Rules: []string{"L7", "W6"}, Difficulty: Easy},
	{ID: mutant.REP25, What: "acks=1 records are visible above the high watermark", Rules: []string{"L7", "L10", "W6"}, Difficulty: Easy},
	{ID: mutant.REP27, What: "a fetch response is used although the state of the replica has changed since the request", Rules: []string{"W21", "W1", "C1"}, Difficulty: Medium},
	{ID: mutant.REP28, What: "one corrupt batch stops the fetcher permanently", Rules: []string{"V4"}, Difficulty: Easy},
	{ID: mutant.REP29, What: "the log directory of a deleted topic is used for a new topic of the same name", Rules: []string{"L1", "C1", "V4"}, Added: []AddedRule{{"W1", "detects when the directory is opened what L1 and C1 detect at the end: one leader epoch and offset identify two batches"}}, Difficulty: Medium},
	{ID: mutant.REP30, What: "while the replicas of a partition change, the high watermark is computed without followers", Rules: []string{"W4", "L3"}, Added: []AddedRule{{"W3", "reports that an in-sync replica lacks committed records at the same time as W4 reports that the leader did not wait for it"}}, Difficulty: Hard, Scenario: "reassignment"},
	{ID: mutant.REP31, What: "when a broker is no longer leader, waiting produce requests stay, and are completed by their offsets alone", Rules: []string{"L1", "L3", "W12"}, Difficulty: Medium},
	{ID: mutant.REP32, What: "the high watermark moves although the ISR is smaller than min.insync.replicas", Rules: []string{"W3", "W12", "L7"}, Difficulty: Easy},
	{ID: mutant.CTL01, What: "voters count entries that are not synced", Rules: []string{"W14", "P3", "L3"}, Difficulty: Medium},
	{ID: mutant.CTL02, What: "a restarted quorum leader continues in the same epoch", Rules: []string{"W14", "W7", "W15"}, Difficulty: Medium},
	{ID: mutant.CTL03, What: "entries of earlier epochs that a majority has count as committed before there is an entry of the current epoch", Rules: []string{"W14"}, Difficulty: Easy},
	{ID: mutant.CTL04, What: "a vote is sent before it is durable", Rules: []string{"W23", "W14"}, Difficulty: Medium},
	{ID: mutant.CTL05, What: "a quorum leader does not resign when no voter fetches from it", Rules: []string{"V1", "V11"}, Difficulty: Easy},
	{ID: mutant.CTL06, What: "there are no pre-votes", Rules: []string{"V10", "V1"}, Difficulty: Medium},
	{ID: mutant.CTL09, What: "brokers apply uncommitted metadata", Rules: []string{"W15", "W7", "W2"}, Difficulty: Medium},
	{ID: mutant.CTL10, What: "the controller treats a new process of a broker as the one that is registered", Rules: []string{"W9", "W8", "V2"}, Difficulty: Medium},
	{ID: mutant.CTL11, What: "a standby controller logs that it cannot apply a record, and continues", Rules: []string{"W15"}, Difficulty: Easy},
	{ID: mutant.CTL12, What: "voters are identified by their id alone, so a voter with a new disk counts as the old one", Rules: []string{"W14"}, Difficulty: Hard, Scenario: "replaced"},
	{ID: mutant.CTL13, What: "a reassignment ends when one of the new replicas is in sync", Rules: []string{"W3", "W12", "L3"}, Added: []AddedRule{{"W8", "reports at the end of the reassignment that a new replica is not in sync, before records are lost"}}, Difficulty: Hard, Scenario: "reassignment"},
	{ID: mutant.CTL14, What: "a stale controller rejects an ISR change with an error that is not retried", Rules: []string{"V4"}, Added: []AddedRule{{"V11", "reports at once what V4 reports at the end: the leader waits for a change that never comes"}}, Difficulty: Medium},
	{ID: mutant.IDM01, What: "the broker stores no batches of a producer, so a retry is out of order", Rules: []string{"L2"}, Added: []AddedRule{{"W16", "reports that a retry is rejected although the log has the batch; L2 reports the duplicate that the client then writes in a new epoch"}}, Difficulty: Easy},
	{ID: mutant.IDM02, What: "the broker stores one batch of a producer, not five", Rules: []string{"L2", "L4"}, Added: []AddedRule{{"W16", "reports that a retry is rejected although the log has the batch; L2 reports the duplicate that the client then writes in a new epoch"}}, Difficulty: Easy},
	{ID: mutant.IDM04, What: "the producer state changes before the append is accepted", Rules: []string{"L3", "W16"}, Added: []AddedRule{{"W12", "reports the acknowledgement of a batch that is in no log; L3 reports the missing record at the end"}}, Difficulty: Medium},
	{ID: mutant.IDM05, What: "sequence numbers do not wrap around", Rules: []string{"V5", "W16"}, Difficulty: Easy},
	{ID: mutant.IDM06, What: "the producer state is not truncated with the log", Rules: []string{"L3", "W16"}, Added: []AddedRule{{"W12", "reports the acknowledgement of a truncated batch, and is first if the log has not reached the old offset again; else W16 is first"}}, Difficulty: Medium},
	{ID: mutant.IDM07, What: "the state of a producer is deleted with its last record", Rules: []string{"L2", "W16"}, Difficulty: Medium},
	{ID: mutant.IDM08, What: "a producer sends its second batch before the first one is acknowledged, and a broker without producer state accepts it", Rules: []string{"L4", "V5"}, Added: []AddedRule{{"W16", "detects that the later batch is appended to a log without state of the producer. A client only observes that the first batch is rejected until it expires, which does not violate the order"}}, Difficulty: Medium},
	{ID: mutant.IDM09, What: "when a batch fails permanently, later batches in flight get new sequence numbers at once", Rules: []string{"L2", "L4"}, Difficulty: Medium},
	{ID: mutant.IDM10, What: "in a new producer epoch the sequence numbers restart only for partitions with a batch in flight", Rules: []string{"V5"}, Difficulty: Easy},
	{ID: mutant.CLI03, What: "the second batch is sent while the first one waits for its retry", Rules: []string{"L4"}, Difficulty: Easy},
	{ID: mutant.TXN01, What: "a late batch opens a transaction in a partition although its coordinator has no such transaction any more", Rules: []string{"T4", "V6", "W6"}, Difficulty: Hard, Scenario: "kip-890"},
	{ID: mutant.TXN02, What: "the next transaction of a producer keeps the producer epoch of the last one, although the client got a new one", Rules: []string{"T1", "T2"}, Added: []AddedRule{{"T9", "detects the old producer epoch of the next transaction in the coordinator's log, before a late record arrives"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN03, What: "a transaction is aborted because of its timeout or a new producer, and the old producer keeps a valid epoch", Rules: []string{"T5", "T1"}, Added: []AddedRule{{"T9", "detects in the coordinator's log that the producer keeps its epoch, before it writes again"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN04, What: "a fenced producer can end transactions if the current epoch is not lower than its own", Rules: []string{"T5", "P4"}, Added: []AddedRule{{"R5", "checks the response itself"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN05, What: "if the end of a transaction may not have been written, it is written again, even after the next transaction has begun", Rules: []string{"T9", "T1"}, Added: []AddedRule{{"T6", "the second end completes the next transaction, which has no markers"}, {"V12", "the coordinator does not apply the second end, although it is committed in its log"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN07, What: "if no transaction is open, the last stable offset of a waiting fetch is replaced by the high watermark, which may have moved", Rules: []string{"T2", "W6"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN08, What: "a fetch response that was delayed does not list the aborted transactions", Rules: []string{"T2", "T3"}, Added: []AddedRule{{"T6", "detects the missing transaction in the list before a consumer gets its records"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN09, What: "`read_committed` consumers get the first record of an open transaction", Rules: []string{"T2", "W6"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN10, What: "a new leader uses its high watermark as the last stable offset until it has committed a record", Rules: []string{"T2", "W6"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN11, What: "a partition is added to a transaction before this is committed in the coordinator's log", Rules: []string{"T1", "L3"}, Added: []AddedRule{{"T4", "detects records in a partition that is not yet in the coordinator's log, even if the coordinator does not fail"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN12, What: "a member of an earlier generation can commit offsets in a transaction", Rules: []string{"G5", "T8"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN13, What: "a committed offset is returned although an open transaction may change it", Rules: []string{"T8", "G7"}, Added: []AddedRule{{"G9", "checks the response itself, even if it has no effect on the client"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN14, What: "a state change of a transaction that could not be written stays in progress permanently", Rules: []string{"V6", "T9"}, Added: []AddedRule{{"V7", "a group member cannot write its results and does not join again, so the partitions of its transactional id are read late or never"}, {"V12", "the coordinator does not abort the transaction after its timeout"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN15, What: "a producer epoch that could not be written is used nevertheless", Rules: []string{"P4", "T9"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN16, What: "the end of a transaction does not count as activity of its producer, so its state expires too early", Rules: []string{"T6", "W16"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN17, What: "the next transaction of a producer is treated as the last one, whose marker is not written yet", Rules: []string{"T1", "T4"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN18, What: "a transaction that ends while a partition verifies it is opened there nevertheless", Rules: []string{"T4", "V6"}, Added: []AddedRule{{"T1", "the late record becomes part of the next transaction of its producer, which then decides about it"}}, Difficulty: Hard, Scenario: "kip-890"},
	{ID: mutant.TXN19, What: "a member is checked before the partition verifies the transaction, and not again before its offsets are written", Rules: []string{"G5", "T8"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN20, What: "a partition rejects a marker if the producer has no open transaction there", Rules: []string{"V6", "T4"}, Added: []AddedRule{{"V7", "a group member can neither end its transaction nor begin another one, and stops reading"}, {"V14", "the transaction stays prepared"}, {"V18", "its producer times out after the faults have ended"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.TXN21, What: "when the epochs of a producer id are exhausted, the client gets the old id", Rules: []string{"P4", "V6"}, Added: []AddedRule{{"T9", "compares the response to the producer with the log, before the producer writes with the old id"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.GRP01, What: "a member of an earlier generation can commit offsets", Rules: []string{"G5", "P2", "G7"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP02, What: "two processes with one group.instance.id are both members", Rules: []string{"G5", "G2"}, Added: []AddedRule{{"G1", "detects both processes in the generation that the coordinator stores"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP03, What: "of two processes with one group.instance.id, one is removed only if the group is stable", Rules: []string{"G2", "G1"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP04, What: "a static member that returns while the group leader computes the assignment gets a new member id, but no new rebalance", Rules: []string{"G3", "V7"}, Added: []AddedRule{{"G1", "partitions are assigned to a member that has not joined the generation, and the member that has joined gets none"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP06, What: "there is no timeout for members that never send SyncGroup", Rules: []string{"V12", "G8", "V7"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.GRP07, What: "every first JoinGroup request creates a member", Rules: []string{"G3"}, Added: []AddedRule{{"G8", "detects a member whose id no process has, even if it has no partitions"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP08, What: "a rebalance does not end early when the last member has joined", Rules: []string{"G8", "V7"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP09, What: "in a consumer group (KIP-848), a partition gets a new owner before the old one has revoked it", Rules: []string{"G2"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.GRP10, What: "a member treats an assignment as complete although its metadata lacks some of the topics", Rules: []string{"G3", "V7"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.GRP11, What: "an assignment is sent before it is committed", Rules: []string{"G4", "G9", "W17"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.GRP12, What: "an earlier coordinator that unloads late removes what it has loaded again since", Rules: []string{"W17", "G6", "G9"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP13, What: "a group leader accepts the partitions that members claim, without comparing the generations of the claims", Rules: []string{"G2", "G1"}, Difficulty: Hard, Scenario: "groups", Lacks: "two members that claim one partition from different generations"},
	{ID: mutant.GRP14, What: "the session of a member that has left expires later, and causes a rebalance", Rules: []string{"V10", "G8"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP15, What: "a response for an earlier generation makes a member drop its current generation and its member id", Rules: []string{"G11", "V10", "G8", "G2"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.GRP16, What: "a rebalance gives members no time to join", Rules: []string{"G8", "V10"}, Added: []AddedRule{{"G9", "detects the first member that is removed too early"}, {"V7", "the same for clients: the members remove each other from the group until the end"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF01, What: "an offset query before the offsets are loaded returns that there are none", Rules: []string{"G6", "P2", "G7"}, Added: []AddedRule{{"G9", "checks the response itself, even if it has no effect on the client"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF02, What: "when a coordinator loads its log, tombstones also remove offsets that were committed after them", Rules: []string{"W17", "P2"}, Added: []AddedRule{{"G9", "compares the loaded state with the log, before a client queries the offset"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF03, What: "offsets of a group with members expire", Rules: []string{"G10", "G6"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF05, What: "after a failover all offsets are expired", Rules: []string{"G10", "W17"}, Added: []AddedRule{{"G9", "compares the state of the coordinator with its log, before a client queries the offset"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.OFF06, What: "a coordinator that loads a batch without records reads it again and again", Rules: []string{"V7", "V10"}, Added: []AddedRule{{"V17", "a member can't join while a minority is down"}, {"V18", "the transaction coordinator loads for ever, so a producer times out"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF07, What: "loading ends at a tombstone of an unknown key", Rules: []string{"V7", "W17"}, Added: []AddedRule{{"G9", "compares the loaded state with the log, before a client queries the offset"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF08, What: "an offset from a transaction replaces one that was committed after it", Rules: []string{"W17", "P2"}, Added: []AddedRule{{"G9", "compares the state of the coordinator with its log, before a client queries the offset"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF09, What: "the response to an offset commit is sent before the offset is replicated", Rules: []string{"P2", "G6"}, Added: []AddedRule{{"G9", "detects that the response is sent before the offset is committed, even if the coordinator does not fail"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.OFF10, What: "a rejected offset counts as part of a transaction that never ends", Rules: []string{"V7", "W17"}, Added: []AddedRule{{"G9", "detects a response that tells the client to wait for a transaction that does not exist"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF11, What: "a group is deleted in memory only", Rules: []string{"W17", "P2"}, Added: []AddedRule{{"G6", "the offset that the group has at the end shows the same violation as P2"}, {"G9", "compares the state of the coordinator with its log, before a failover restores the offsets"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.OFF12, What: "the response to a transaction marker is sent before the offsets of the transaction are applied", Rules: []string{"T8", "P2", "W17"}, Added: []AddedRule{{"G9", "compares the state of the coordinator with its log, before a client queries the offset"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.OFF13, What: "after a failover the leader epochs of committed offsets are unknown", Rules: []string{"G6", "L6"}, Added: []AddedRule{{"G9", "compares the loaded state with the log, before a client queries the offset"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.OFF14, What: "a coordinator that is notified again of its leadership loads its state again, but only the records that are committed by then", Rules: []string{"W17", "G7", "T8"}, Added: []AddedRule{{"G9", "compares the loaded state with the log, before a client queries the offset"}}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.SHR01, What: "after a load, the leader of a share partition ignores the gaps between the stored batches", Rules: []string{"S1"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SHR02, What: "after a load, a share fetch acquires from the beginning of a batch, below the start offset", Rules: []string{"S2"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SHR03, What: "at the limit of locks, a share fetch acquires records that it has not read", Rules: []string{"S1"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SHR04, What: "a record is acquired while the write of its release is in flight, and the end of that write cancels the new lock's timer", Rules: []string{"S3", "S9"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SHR05, What: "a lock expires during a write that fails, and the record becomes available in spite of the delivery limit", Rules: []string{"S4"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SHR06, What: "a share coordinator keeps the leader epoch of a read only in memory", Rules: []string{"S5"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SHR07, What: "the end of a write of share state deadlocks with a waiting fetch", Rules: []string{"S9", "V13"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SynS3, What: "the lock of an acquired record expires after a quarter of its duration", Rules: []string{"S3"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SynS4, What: "an expired lock makes a record available in spite of the delivery limit", Rules: []string{"S4"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SynS5, What: "a snapshot of a share coordinator lacks the batches of earlier writes", Rules: []string{"S5"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SynS6, What: "a share fetch with read_committed ignores aborted transactions", Rules: []string{"S6"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SynS7, What: "a share fetch in record-limit mode acquires a new batch to its end", Rules: []string{"S7"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SynS8, What: "the number of complete deliveries lacks the records of the write that stores it", Rules: []string{"S8"}, Difficulty: Hard, Scenario: "share"},
	{ID: mutant.SynL5, What: "if the ISR becomes too small after the append, waiting produce requests get the error for records that were not appended", Rules: []string{"L5", "C5"}, Difficulty: Medium},
	{ID: mutant.SynL6, What: "a consumer continues at the high watermark although the records in the response ended below it", Rules: []string{"L6"}, Difficulty: Easy},
	{ID: mutant.SynL11, What: "DeleteRecords is acknowledged when the replicas have the new offset in memory; it is written to disk periodically", Rules: []string{"L11"}, Difficulty: Medium, Needs: configs.StoredDeletions},
	{ID: mutant.SynA1, What: "a node does not update its authorizer after the removal of an ACL", Rules: []string{"A1", "A2"}, Difficulty: Hard, Scenario: plan.Access},
	{ID: mutant.SynA2, What: "a node that loads a snapshot of the metadata keeps its earlier ACLs", Rules: []string{"A1", "A2"}, Difficulty: Hard, Scenario: plan.Access},
	{ID: mutant.SynA3, What: "the controller confirms a new password of a user, and keeps the old one", Rules: []string{"A3"}, Difficulty: Hard, Scenario: plan.Access},
	{ID: mutant.SynA4, What: "a broker keeps the credential of a removed user", Rules: []string{"A4"}, Difficulty: Hard, Scenario: plan.Access},
	{ID: mutant.SynA5, What: "a node does not apply the removal of a quota", Rules: []string{"A5"}, Difficulty: Hard, Scenario: plan.Access},
	{ID: mutant.SynC3, What: "standby controllers keep an image of their own that differs only in its offset", Rules: []string{"C3"}, Difficulty: Easy},
	{ID: mutant.SynG9, What: "after a failover the coordinator measures the sessions of members from the time when their assignment was written", Rules: []string{"G9"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.SynV2, What: "a broker whose session has expired is unfenced only when it registers again", Rules: []string{"V2"}, Added: []AddedRule{{"V12", "detects the same while faults last"}}, Difficulty: Easy},
	{ID: mutant.SynV3, What: "a broker that returns is not elected for partitions without a leader", Rules: []string{"V3"}, Added: []AddedRule{{"V12", "detects the missing election when the broker is unfenced"}}, Difficulty: Easy},
	{ID: mutant.SynV8, What: "a batch that expires while it waits for its retry is dropped without an error", Rules: []string{"V8"}, Added: []AddedRule{
		{"V5", "the sequence numbers of an idempotent producer then have a gap, and brokers reject all later batches"},
	}, Difficulty: Easy},
	{ID: mutant.SynV10, What: "a quorum leader resigns one and a half fetch timeouts after its first fetch, even if a majority fetches", Rules: []string{"V10"}, Added: []AddedRule{{"V1", "the same, if there is no leader or there are two at the time of the check"}}, Difficulty: Easy},
	{ID: mutant.SynW5, What: "a leader lowers its high watermark with its in-sync replicas", Rules: []string{"W5"}, Difficulty: Easy},
	{ID: mutant.SynW14, What: "the majority is computed from the number of voters at the start of the quorum epoch", Rules: []string{"W14"}, Difficulty: Hard, Scenario: "voters"},
	{ID: mutant.SynW17, What: "the cleaner removes a tombstone in the second run, regardless of delete.retention.ms", Rules: []string{"W17", "L6"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.SynW19, What: "recovery records only the leader epoch of the first batch of each segment", Rules: []string{"W19"}, Added: []AddedRule{
		{"W14", "the metadata log is recovered in the same way, and votes and truncations depend on its leader epochs"},
	}, Difficulty: Easy},
	{ID: mutant.SynW20, What: "a query by timestamp starts at the entry of the time index after the right one", Rules: []string{"W20"}, Difficulty: Easy},
	{ID: mutant.Syn01, What: "a query of a committed offset restarts its retention time, in memory only", Rules: []string{"G9", "G10"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.Syn03, What: "in a consumer group (KIP-848), the response to a member does not wait until its new state is committed", Rules: []string{"G9", "G4"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.Syn04, What: "the response to InitProducerId does not wait until the producer epoch is committed", Rules: []string{"T9", "P4", "T5"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.Syn05, What: "the response to a repeated EndTxn has the producer epoch of the previous transaction", Rules: []string{"T9"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.Syn06, What: "the controller stores only in memory that a broker is in a controlled shutdown", Rules: []string{"W15", "W10"}, Difficulty: Hard, Scenario: "rolling"},
	{ID: mutant.Syn08, What: "a duplicate counts as activity of its producer, but only on the leader that gets it", Rules: []string{"W16"}, Difficulty: Easy},
	{ID: mutant.Syn09, What: "the response to an ISR change does not wait until the change is committed", Rules: []string{"W15", "W4", "L3"}, Added: []AddedRule{{"V11", "the controller fails before the change is committed, and the next one rejects further changes of this leader, which then waits for a newer state"}}, Difficulty: Easy},
	{ID: mutant.Syn10, What: "an offset that was committed in a transaction is returned without its leader epoch", Rules: []string{"G9"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.Syn12, What: "the controller checks the sessions of brokers only after a pause without new metadata", Rules: []string{"V12"}, Difficulty: Easy},
	{ID: mutant.Syn13, What: "a broker is unfenced only when it has applied all metadata, not only its registration", Rules: []string{"V12"}, Difficulty: Easy},
	{ID: mutant.Syn14, What: "a changed broker config reaches only the logs that are opened later", Rules: []string{"W24"}, Difficulty: Easy},
	{ID: mutant.Syn15, What: "topics inherit the default of all brokers, not the dynamic config of the broker itself", Rules: []string{"W24"}, Difficulty: Easy},
	{ID: mutant.Syn16, What: "the checkpoint of the high watermarks contains the log end offsets", Rules: []string{"W23", "W22"}, Difficulty: Easy},
	{ID: mutant.Syn17, What: "a reassignment that adds no replica ends only with the next change of the partition", Rules: []string{"V12"}, Difficulty: Hard, Scenario: "reassignment"},
	{ID: mutant.Syn18, What: "a replica that has not fetched in the current leader epoch stays in the ISR", Rules: []string{"V12", "V5"}, Difficulty: Medium},
	{ID: mutant.Syn19, What: "the offsets of a group that never had members do not expire", Rules: []string{"V14"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.Syn20, What: "a group with members keeps the committed offsets of deleted topics", Rules: []string{"G10"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.Syn21, What: "the session of a loaded member begins only with its next request", Rules: []string{"V12"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.Syn22, What: "a producer snapshot lacks a producer", Rules: []string{"W27", "W16"}, Difficulty: Easy},
	{ID: mutant.Syn23, What: "a metadata snapshot lacks the configs", Rules: []string{"W27"}, Difficulty: Easy},
	{ID: mutant.Syn24, What: "after a failover the active controller elects no preferred leaders", Rules: []string{"V14"}, Difficulty: Medium},
	{ID: mutant.Syn25, What: "retention skips a log whose start has been deleted before", Rules: []string{"V14"}, Difficulty: Medium},
	{ID: mutant.Syn26, What: "the log cleaner stops after its first compaction", Rules: []string{"V14"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.Syn27, What: "a producer snapshot has a wrong checksum", Rules: []string{"W27", "W16"}, Difficulty: Easy},
	{ID: mutant.Syn28, What: "a member keeps the partitions of a topic that it no longer subscribes to, until the next target assignment", Rules: []string{"G2"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.Syn29, What: "a group coordinator that is unloaded does not respond to a transaction marker that it is writing", Rules: []string{"V13"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.Syn30, What: "each change of a partition computes the ELR from the ISR alone, so earlier members are dropped", Rules: []string{"W29"}, Difficulty: Medium},
	{ID: mutant.Syn31, What: "the controller confirms the deletion of a config without a record", Rules: []string{"ASSERT"}, Difficulty: Hard, Scenario: "upkeep"},
	{ID: mutant.Syn32, What: "a broker turns to the new controller only after the old one has answered NOT_CONTROLLER", Rules: []string{"V17"}, Difficulty: Hard, Scenario: plan.Core},
	{ID: mutant.Syn33, What: "FindCoordinator fails while the preferred leader of the group's partition is fenced", Rules: []string{"V17"}, Difficulty: Hard, Scenario: plan.Core},
	{ID: mutant.SynV17, What: "a leader sends consumers to a follower in their rack that has left the ISR", Rules: []string{"V17"}, Difficulty: Hard, Scenario: plan.Core},
	{ID: mutant.Syn34, What: "a transaction marker without a response goes to the same broker again, and not to the new leader", Rules: []string{"V17"}, Difficulty: Hard, Scenario: plan.Core},
	{ID: mutant.SynR4, What: "NOT_ENOUGH_REPLICAS lasts until all replicas are in sync", Rules: []string{"R4"}, Difficulty: Medium},
	{ID: mutant.SynV16, What: "the fetch request of a consumer waits two seconds longer than it allows", Rules: []string{"V16"}, Difficulty: Medium},
	{ID: mutant.SynR6, What: "an open transaction ends the wait of a read_committed fetch, which then returns empty", Rules: []string{"R6"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.SynG13, What: "the assignor of a consumer group does not get the current assignment", Rules: []string{"G13"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.SynG11, What: "a static member that upgrades its group to the consumer protocol cannot replace its own classic predecessor", Rules: []string{"G11", "R1"}, Difficulty: Hard, Scenario: "core"},
	{ID: mutant.SynR7, What: "a classic member of a consumer group gets a fatal error, not REBALANCE_IN_PROGRESS, if the assignment changes before its SyncGroup", Rules: []string{"R7"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.EXT01, What: "without an open transaction, compaction also cleans records above the high watermark", Rules: []string{"W17"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.EXT02, What: "the stored recovery point stays above the end of a truncated log", Rules: []string{"W23", "W18"}, Difficulty: Medium},
	{ID: mutant.EXT03, What: "after the second change of the broker defaults, the configs of topics have no effect", Rules: []string{"W24", "L3", "W3"}, Difficulty: Hard, Scenario: "upkeep"},
	{ID: mutant.EXT04, What: "retention deletes segments above the high watermark", Rules: []string{"W6", "W3"}, Difficulty: Medium},
	{ID: mutant.EXT05, What: "a follower applies the leader's high watermark before it truncates divergent records", Rules: []string{"W22", "W6", "L7"}, Difficulty: Medium},
	{ID: mutant.EXT06, What: "a replica whose log begins within a batch rejects that batch", Rules: []string{"V4"}, Difficulty: Medium},
	{ID: mutant.EXT07, What: "a broker keeps the replica and the coordinator of a partition that was reassigned to other brokers", Rules: []string{"V14", "W13", "W2", "W3", "G9"}, Added: []AddedRule{{"R5", "detects the first request that the removed replica serves"}}, Difficulty: Hard, Scenario: "reassignment"},
	{ID: mutant.EXT08, What: "a follower stops fetching a partition with a batch above the current max.message.bytes", Rules: []string{"V4"}, Difficulty: Hard, Scenario: "upkeep"},
	{ID: mutant.EXT09, What: "if two broker sessions expire together, the partition changes for the second one ignore those for the first one", Rules: []string{"W10", "V3"}, Difficulty: Medium},
	{ID: mutant.EXT10, What: "a broker is unfenced only when it has applied the last committed metadata record", Rules: []string{"V12", "V2"}, Difficulty: Medium},
	{ID: mutant.EXT11, What: "a metadata snapshot is named after its last record, not after the next offset", Rules: []string{"W14", "W15"}, Difficulty: Medium},
	{ID: mutant.EXT12, What: "the coordinator gives up a transaction marker if the broker does not have the partition", Rules: []string{"T4", "T6", "V6"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.EXT13, What: "transactions that began before a failover are not aborted after their timeout", Rules: []string{"V12", "V6"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.EXT14, What: "a follower rejects the records of an unknown producer whose sequence numbers do not begin at 0", Rules: []string{"V4"}, Difficulty: Medium},
	{ID: mutant.EXT15, What: "a producer restarts its sequence numbers in the same epoch when a topic is missing in the metadata", Rules: []string{"L3", "L2"}, Difficulty: Medium},
	{ID: mutant.EXT16, What: "offsets expire during a rebalance", Rules: []string{"G10", "G6"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.EXT17, What: "the new member id of a restarted static member is not stored", Rules: []string{"G9"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.EXT18, What: "the committed offsets of a deleted topic stay", Rules: []string{"G10", "G6", "L6"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.EXT19, What: "a late response for an expired batch removes another batch with the same sequence number from those in flight", Rules: []string{"L3", "V5"}, Difficulty: Hard, Scenario: "network", Lacks: "a visible effect of the removed batch: one seed in 25 removes one, and no rule was violated afterwards"},
	{ID: mutant.EXT20, What: "a consumer continues after the last record that it got, not after the end of the batch", Rules: []string{"V5", "V7"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.EXT21, What: "the response to an offset query sets the position although the application has since sought the other end of the log", Rules: []string{"L6", "L8"}, Difficulty: Easy},
	{ID: mutant.EXT22, What: "a group leader misses partitions that appear in its metadata during a rebalance", Rules: []string{"G3", "V7"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.EXT23, What: "a late transaction marker ends the next transaction of its producer, which has the same producer epoch", Rules: []string{"T6", "T1", "T2"}, Added: []AddedRule{{"R5", "checks the response itself"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD01, What: "a sync includes the files of removed segments, and takes the volume offline if they are closed", Rules: []string{"W26"}, Difficulty: Medium},
	{ID: mutant.BLD02, What: "for a `read_committed` consumer, an offset query by timestamp can return an offset above the last stable offset", Rules: []string{"W6"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD03, What: "the leader does not notice that the log of a follower became shorter", Rules: []string{"W11"}, Difficulty: Medium},
	{ID: mutant.BLD04, What: "a broker in a controlled shutdown acts as the leader of its partitions until it ends", Rules: []string{"W25"}, Added: []AddedRule{{"R5", "detects the first request that it serves; W25 allows three seconds"}}, Difficulty: Medium},
	{ID: mutant.BLD05, What: "a new controller allocates the last block of producer ids again", Rules: []string{"W28", "L1"}, Difficulty: Medium},
	{ID: mutant.BLD06, What: "a node that loads a metadata snapshot keeps what was deleted meanwhile", Rules: []string{"W15"}, Difficulty: Medium},
	{ID: mutant.BLD07, What: "the voters are changed again before the last change is committed", Rules: []string{"W14"}, Difficulty: Hard, Scenario: "voters"},
	{ID: mutant.BLD08, What: "after the wall clock was set back, the start of a transaction stays in progress permanently", Rules: []string{"T4", "V12"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD09, What: "a late response to the markers of an earlier coordinator ends the wait for those of the new one", Rules: []string{"T4", "V14"}, Added: []AddedRule{{"V7", "a member waits for its transaction, before the cluster is idle"}, {"V18", "the transaction stays prepared, so its producer times out"}}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD10, What: "if a member and its commit wait for a lookup of the coordinator that fails, there is never another one", Rules: []string{"V7"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD11, What: "a member of a consumer group (KIP-848) that leaves while a heartbeat is in flight does not inform the coordinator", Rules: []string{"G11"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD12, What: "a committed offset expires although an open transaction contains a newer one", Rules: []string{"G10", "G6"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD13, What: "the abort marker of a transaction without records makes a consumer deliver the next aborted transaction", Rules: []string{"T2"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD14, What: "if the committed offsets are not known after one second, a member starts where auto.offset.reset says", Rules: []string{"G6"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD15, What: "a transaction is committed without the messages that have exceeded a time limit of the producer", Rules: []string{"T1"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD16, What: "the leader does not advance its high watermark when the controller confirms a smaller ISR", Rules: []string{"V11"}, Difficulty: Medium},
	{ID: mutant.BLD17, What: "after a retriable error the leader does not send its ISR change again", Rules: []string{"V12", "V4"}, Difficulty: Medium},
	{ID: mutant.BLD18, What: "an empty group is deleted although an open transaction contains offsets for it", Rules: []string{"G10"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD19, What: "after OFFSET_OUT_OF_RANGE a follower deletes its whole log, although the leader has the records after its end", Rules: []string{"W13", "W3"}, Difficulty: Hard},
	{ID: mutant.BLD20, What: "a transaction marker that got KAFKA_STORAGE_ERROR is not sent again", Rules: []string{"V12", "V14", "V6", "V7", "V8", "V5"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD21, What: "a coordinator does not load the time at which a classic group entered its state", Rules: []string{"G9", "G10"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD22, What: "in a consumer group (KIP-848), a known member cannot join again with epoch 0", Rules: []string{"G11"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD23, What: "a broker does not report the loss of a replica whose old log directory fails during a move", Rules: []string{"V12"}, Difficulty: Hard, Scenario: "jbod"},
	{ID: mutant.BLD24, What: "the cleaner misses aborted transactions that start after the point where its offset map was full", Rules: []string{"T2", "T6", "W17"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.BLD25, What: "a truncation does not lower the offset at which the next compaction starts", Rules: []string{"W23"}, Difficulty: Hard, Scenario: "compaction"},
	{ID: mutant.BLD26, What: "a leader applies metadata with an older partition epoch than its last AlterPartition response", Rules: []string{"W15"}, Difficulty: Hard, Scenario: "elections"},
	{ID: mutant.BLD27, What: "a log that moves to another directory misses a truncation of the original", Rules: []string{"W1", "C1"}, Difficulty: Hard, Scenario: "jbod"},
	{ID: mutant.BLD28, What: "the last known leader is elected although it is fenced", Rules: []string{"W10"}, Difficulty: Hard},
	{ID: mutant.BLD29, What: "a follower of the metadata quorum ignores the epoch in a diverging response", Rules: []string{"V2"}, Difficulty: Hard},
	{ID: mutant.BLD30, What: "a producer that aborts an empty transaction is fenced while its last one is completed", Rules: []string{"T9"}, Difficulty: Hard, Scenario: "transactions"},
	{ID: mutant.BLD31, What: "a static group leader that restarts is not told that it is the leader", Rules: []string{"V7"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD32, What: "the response to a waiting SyncGroup does not start a new session", Rules: []string{"ASSERT", "V12"}, Difficulty: Hard, Scenario: "groups"},
	{ID: mutant.BLD33, What: "the parts of a split batch are not transactional", Rules: []string{"T1", "T2"}, Difficulty: Hard, Scenario: "transactions"},
}

// GenericMode returns the mode of a seed in a seed search: one half of the seeds has mode budget,
// the other half unbounded.
func GenericMode(seed uint64) plan.Mode {
	if seed%2 == 1 {
		return plan.Budget
	}
	return plan.Unbounded
}

// Options returns the plan options for a seed of the search for this mutant.
func (q *Quarry) Options(seed uint64) Options {
	return Options{Scenario: q.Scenario, Mode: GenericMode(seed), Mutant: q.ID}
}
