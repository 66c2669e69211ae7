package checks

import (
	"fmt"
	"slices"

	"trial/engine/kafka/weakness"
)

// The loss cases of docs/reference/losses.md. Their letters are in plans, reports and JSON.
const (
	CaseAcksZero        = "A"
	CaseAcksOne         = "B"
	CaseLastInSync      = "C1"
	CaseLastKnownLeader = "C2"
	CaseMinISROne       = "C3"
	CaseUncleanElection = "D"
	CaseAllUnsynced     = "E"
	CaseCorruption      = "F"
	CaseDeletedRecords  = "G"
	CaseDuplicate       = "H"
	CaseReordered       = "I"
	CaseMetadata        = "M"
	CaseRaisedMinISR    = "N"
	CaseOfflineLog      = "O"
	CaseDeletedTopic    = "R"
	CaseRestoredRecords = "S"
	CaseMissingMarker   = "T"
	CaseUnreadable      = "U"
	CaseEmptiedVolume   = "W"
	CaseRemovedReplica  = "X"
)

// LossCase is one way in which Kafka may lose, repeat or reorder records.
type LossCase struct {
	Name string
	// Allowed continues the words "the loss is allowed" with a setting or a fault. It is empty if the case loses no record.
	Allowed string
	// BeyondBudget means that only faults outside the budget can cause it.
	BeyondBudget bool
}

var lossCases = []LossCase{
	{CaseAcksZero, "by acks=0", false},
	{CaseAcksOne, "by acks=1", false},
	{CaseLastInSync, "because eligible leader replicas are off: the last in-sync replica lost its unsynced bytes and became the leader again", true},
	{CaseLastKnownLeader, "because at least min.insync.replicas replicas crashed or were stopped during their start, and the last leader lost its unsynced bytes", true},
	{CaseMinISROne, "by min.insync.replicas=1", true},
	{CaseUncleanElection, "by an unclean leader election", false},
	{CaseAllUnsynced, "because every replica lost its unsynced bytes", true},
	{CaseCorruption, "because disk faults corrupted the copies of all possible leaders", true},
	{Name: CaseDeletedRecords},
	{Name: CaseDuplicate},
	{Name: CaseReordered},
	{CaseMetadata, "because a majority of the controllers lost their logs, and with them the metadata of the topics", true},
	{CaseRaisedMinISR, "because the controller used a higher min.insync.replicas before the leader did", false},
	{CaseOfflineLog, "because a broker started an empty log while the old one was in a failed directory", false},
	{CaseDeletedTopic, "because the topic was deleted", false},
	{Name: CaseRestoredRecords},
	{Name: CaseMissingMarker},
	{Name: CaseUnreadable},
	{CaseEmptiedVolume, "because volumes were empty after their pods or disks were replaced", true},
	{CaseRemovedReplica, "because a replica stayed eligible as leader while reassignments removed it and added it again", false},
}

// LossCases returns the cases that a run can report.
func LossCases() []LossCase { return slices.Clone(lossCases) }

// LossCaseOf returns the case with a name. An unknown case has only its name.
func LossCaseOf(name string) LossCase {
	for _, c := range lossCases {
		if c.Name == name {
			return c
		}
	}
	return LossCase{Name: name}
}

// LeaderLoss describes a replica that has lost committed records and then leads, with any engine.
type LeaderLoss struct {
	By       FaultKind // the fault that removed the records
	ELR      bool      // eligible leader replicas are on
	MinISR   int       // the lowest min.insync.replicas of the run
	Replicas int
	Survived bool // another replica still has some of the records
}

// Case names the loss. It does not decide whether the loss is allowed.
func (l LeaderLoss) Case() string {
	switch {
	case l.By == Corrupt:
		return CaseCorruption
	case l.By == Wipe:
		return CaseEmptiedVolume
	case l.ELR:
		return CaseLastKnownLeader
	case l.MinISR == 1:
		return CaseMinISROne
	case l.Survived:
		return CaseLastInSync
	}
	return CaseAllUnsynced
}

// Settings names the settings that let fewer faults cause the loss than a safe configuration needs, or returns "".
func (l LeaderLoss) Settings() string {
	switch {
	case l.Replicas == 1:
		return "replication factor 1"
	case l.MinISR == 1:
		return "min.insync.replicas=1"
	case l.Case() == CaseLastInSync:
		return "eligible.leader.replicas.version=0"
	}
	return ""
}

// ByUncleanElection names a loss whose leader was elected uncleanly.
func (l *Loss) ByUncleanElection() {
	l.Case, l.Unclean, l.Settings = CaseUncleanElection, true, "unclean.leader.election.enable=true, or an administrator's request"
	l.Cause = fmt.Sprintf("n%d was elected uncleanly in leader epoch %d", l.Leader, l.Epoch)
}

// ByRaisedMinISR names a loss whose leader became eligible because min.insync.replicas was raised.
func (l *Loss) ByRaisedMinISR() {
	l.Case, l.Settings = CaseRaisedMinISR, "min.insync.replicas was raised"
	l.Cause = fmt.Sprintf("n%d was elected from the ELR in leader epoch %d", l.Leader, l.Epoch)
}

// ByMisplaced names a loss whose leader became eligible by one of Kafka's weaknesses in reassignments.
func (l *Loss) ByMisplaced(k weakness.Kind) {
	if k == weakness.UncleanCancellation {
		l.ByUncleanElection()
		l.Cause += ", because the cancellation of a reassignment had put it into the ISR"
		return
	}
	l.Case = CaseRemovedReplica
	l.Cause = fmt.Sprintf("n%d stayed in the ELR when a reassignment removed it, was added again, and was elected in leader epoch %d without its old log", l.Leader, l.Epoch)
}
