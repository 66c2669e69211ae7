package checks

import (
	"slices"
	"strings"
)

// LogState says how far a log can be relied on. It only gets worse during a run.
type LogState uint8

// The states, from the best to the worst.
const (
	Complete  LogState = iota // it has all that was committed, except what its configs delete
	Shortened                 // an allowed loss may have removed committed records
	Untrusted                 // it may have content that was never committed, or was deleted
)

func (s LogState) String() string { return [...]string{"complete", "shortened", "untrusted"}[s] }

// LogKind is what a log stores.
type LogKind uint8

// The kinds.
const (
	DataLog LogKind = iota
	MetadataLog
	GroupLog
	TxnLog
	ShareLog
	logKinds
)

var logTopics = [logKinds]string{"a data topic", "__cluster_metadata", GroupTopic, TxnTopic, ShareTopic}

func (k LogKind) String() string { return logTopics[k] }

// KindOfLog returns the kind of the log of a partition, such as "t-0".
func KindOfLog(partition string) LogKind {
	topic := partition[:max(strings.LastIndexByte(partition, '-'), 0)]
	return LogKind(max(slices.Index(logTopics[:], topic), 0))
}

// Need is the worst state of a kind of log with which a rule can be checked.
type Need struct {
	Log   LogKind
	State LogState
}

// String returns the need as in "complete __consumer_offsets".
func (n Need) String() string {
	if n.State == Shortened {
		return "trusted " + n.Log.String()
	}
	return n.State.String() + " " + n.Log.String()
}

// The needs of the table of rules.
var (
	trustedMetadata  = []Need{{MetadataLog, Shortened}}
	completeMetadata = []Need{{MetadataLog, Complete}}
	trustedGroups    = []Need{{MetadataLog, Shortened}, {GroupLog, Shortened}}
	completeGroups   = []Need{{MetadataLog, Shortened}, {GroupLog, Complete}}
	workingGroups    = []Need{{MetadataLog, Complete}, {GroupLog, Shortened}}
	trustedTxns      = []Need{{MetadataLog, Shortened}, {TxnLog, Shortened}}
)

// LogStates has the worst state among the logs of each kind. In the zero value all logs are complete.
type LogStates [logKinds]LogState

// Lower notes that a log of this kind has a state.
func (s *LogStates) Lower(k LogKind, to LogState) { s[k] = max(s[k], to) }

// Complete reports whether all logs are complete.
func (s LogStates) Complete() bool { return s == LogStates{} }

// Allow reports whether the logs are as a rule needs them.
func (s LogStates) Allow(rule string) bool {
	return s.Complete() || s.meet(needsOf[rule])
}

var needsOf = func() map[string][]Need {
	needs := map[string][]Need{}
	for _, r := range ruleTable {
		needs[r.Code] = r.Needs
	}
	return needs
}()

func (s LogStates) meet(needs []Need) bool {
	return !slices.ContainsFunc(needs, func(n Need) bool { return s[n.Log] > n.State })
}

// Suspended returns the rules that the logs do not allow, in the order of Rules.
func (s LogStates) Suspended() (rules []string) {
	for i := range ruleTable {
		if r := &ruleTable[i]; !s.meet(r.Needs) {
			rules = append(rules, r.Code)
		}
	}
	return rules
}

// String names the logs that are not complete, as in "__consumer_offsets is untrusted".
func (s LogStates) String() string {
	var list []string
	for k, state := range s {
		if state != Complete {
			list = append(list, LogKind(k).String()+" is "+state.String())
		}
	}
	return strings.Join(list, ", ")
}

// LogStates returns the states of the logs as far as losses and corruption show them. It is for checkers of histories, which
// cannot see whether a coordinator has loaded a corrupt batch.
func (a *Allowances) LogStates() (s LogStates) {
	for i := range a.Ends {
		s.Lower(KindOfLog(a.Name(a.Ends[i].Part)), Shortened)
	}
	for i := range a.Damage {
		s.Lower(KindOfLog(a.Damage[i].Partition), Untrusted)
	}
	return s
}
