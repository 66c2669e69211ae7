package explain

import (
	"cmp"
	"strings"

	"trial/checks"
	"trial/internal/xslices"
)

// terms are a guarantee in one short sentence, and what would have been right.
type terms struct{ promise, should string }

// termsOf returns the terms of a rule. A rule with several guarantees has terms for the facts that violate them.
func termsOf(rule, fact string) terms {
	for _, key := range []string{rule + "/" + fact, rule} {
		if x, ok := allTerms[key]; ok {
			return x
		}
	}
	return terms{promise: Promise(rule)}
}

// Promise returns what a rule guarantees, in one short sentence.
func Promise(rule string) string {
	if x, ok := allTerms[rule]; ok {
		return x.promise
	}
	first, _, _ := strings.Cut(ruleInfo(rule).Promise, ". ")
	return sentence(strings.ReplaceAll(first, "`", ""))
}

// ruleInfo returns the description of a rule; it is empty for a rule of a user's checker.
func ruleInfo(rule string) *checks.RuleInfo {
	return cmp.Or(xslices.Find(checks.Rules(), func(r *checks.RuleInfo) bool { return r.Code == rule }), &checks.RuleInfo{})
}

// allTerms is long because it is a table.
var allTerms = map[string]terms{
	"L1":  {"Every offset has one record, for all readers.", "All answers should have named the same record."},
	"L2":  {"An idempotent producer's record is in the log only once.", "The leader should have recognized the retry and answered with the first offset."},
	"L3":  {"A record that was acknowledged with acks=all is never lost.", "The record should still be at its offset."},
	"L4":  {"The records of an idempotent producer keep their order.", "The earlier record should have the lower offset."},
	"L5":  {"A record that was refused is never delivered.", "The broker should have answered with the offset, or not have kept the record."},
	"L6":  {"A consumer skips no record, and gets none twice.", "The consumer should have continued at the next offset."},
	"L7":  {"Consumers get only committed records.", "The record should have been delivered only when all in-sync replicas had it."},
	"L8":  {"The latest offset is above every record that was acknowledged with acks=all.", "The leader should have refused with OFFSET_NOT_AVAILABLE until its high watermark had reached the start of its epoch."},
	"L9":  {"A record arrives as it was sent.", "The record should have been delivered unchanged, or not at all."},
	"L10": {"An acks=1 record is lost only if its leader fails before another replica has the record.", "The record should still be in the log."},
	"L11": {"Deleted records do not come back.", "The new log start should have been on disk before DeleteRecords was confirmed."},
	"C5":  {"The log has only records that clients sent.", "The record should not be there."},
	"LIN": {"Whoever asks after a write was acknowledged sees it.", "The later answer should have included the earlier write."},
	"P1":  {"Whoever asks after a write was acknowledged sees it.", "The later answer should have included the earlier write."},

	"T1": {"A transaction is committed in all its partitions or in none.", "All its records and offsets should have the same outcome."},
	"T2": {"A read_committed consumer gets no record of an aborted or open transaction.", "The consumer should have got the record only after the commit."},
	"T3": {"A read_committed consumer gets every committed record.", "The record should have been delivered."},
	"T4": {"Records are in an open transaction only while their coordinator knows of it.", "The leader should have refused the batch: its transaction has ended, or does not have this partition yet."},
	"T5": {"When a new producer has taken over a transactional.id, the old one is fenced.", "The request should have been refused with INVALID_PRODUCER_EPOCH or PRODUCER_FENCED."},
	"T6": {"Every partition of a transaction gets the marker with the coordinator's decision.", "The marker should have been written in every partition, once, with the coordinator's decision."},
	"T6/serve": {"A response lists the aborted transactions of its records, so that the consumer skips them.",
		"The response should have listed this transaction as aborted."},
	"T7":             {"Transactions do not read each other's records.", "One of the transactions should have been aborted."},
	"T8":             {"Each input record is processed in exactly one committed transaction.", "Offsets and outputs should have been committed together."},
	"T9":             {"A coordinator has the state that its log has, and never returns to an older producer epoch.", "The coordinator should have used the state that is committed in its log."},
	"T9/hw":          {"A transaction changes its state as Kafka permits, and the next one has a new producer epoch.", "The coordinator should have written only a change that Kafka permits, with a new producer epoch."},
	"T9/txn-told":    {"A producer gets only a producer epoch that is committed.", "The coordinator should have answered with the producer epoch in its log."},
	"T9/txn-timeout": {"A transaction is aborted only after its timeout.", "The coordinator should have waited for transaction.timeout.ms."},
	"P4":             {"A producer id with its epoch belongs to one producer.", "The second producer should have got a new epoch."},
	"V6":             {"No transaction stays open for longer than its timeout.", "The coordinator should have aborted it."},

	"G1": {"A generation has each member once, and each partition once.", "The coordinator should have kept one of them."},
	"G2": {"A partition gets a new owner only after the old one has given it up.", "The new owner should have waited until the old one had revoked the partition or was removed."},
	"G3": {"Every partition has an owner when the group is idle.", "The assignment should have included the partition."},
	"G4": {"A member that joins again does not get an older generation.", "The coordinator should have continued with the latest generation."},
	"G5": {"Only current members of a group commit offsets.", "The coordinator should have refused the commit."},
	"G6": {"A new owner starts at the last committed offset.", "The member should have started at the committed offset."},
	"G7": {"An offset is committed only after the records below it were processed.", "The member should have processed the records first."},
	"G8": {"A group rebalances only when a member joins, leaves or is removed.", "The group should have stayed in its generation."},
	"G8/group": {"A client is a member only after it has joined with the member id that it got.",
		"The coordinator should have answered MEMBER_ID_REQUIRED, and waited for a second JoinGroup."},
	"G9":                        {"A coordinator has the same offsets and members as its log.", "The coordinator's state should have matched its log."},
	"G9/group-member-confirmed": {"A coordinator tells members only what is in its log.", "The coordinator should have written the new state of the group before it answered."},
	"G9/group-gone":             {"A coordinator removes a member only after its session timeout or its rebalance timeout.", "It should have waited for the timeout, which begins again when it loads the group."},
	"G10":                       {"A committed offset is kept for its retention time.", "The coordinator should have kept the offset while the group has members."},
	"G11":                       {"A member and its coordinator agree about the end of the membership.", "A closed member should have left its group, and a valid one should have kept its partitions."},
	"G10/append":                {"A group is not deleted while it has offsets, not even in an open transaction.", "The coordinator should have kept the group, or deleted its offsets with it."},
	"G10/meta-apply":            {"The committed offsets of a topic are deleted with it.", "The coordinator should have deleted them when its broker applied the deletion of the topic."},
	"G10/group-offsets-removed": {"A committed offset does not expire while a member of the group reads the partition.",
		"The coordinator should have kept the offset."},

	"W1":                   {"Two replicas never have different batches at one offset of one leader epoch.", "The replica should have kept, or copied, the batch of that epoch."},
	"W2":                   {"A new leader has all committed records.", "Only an in-sync replica should have become leader."},
	"W3":                   {"Every in-sync replica has every committed record.", "The replica should have kept the records, or have left the ISR."},
	"W4":                   {"The high watermark waits for every in-sync replica.", "The leader should have waited for all of them."},
	"W5":                   {"The high watermark of a leader never decreases.", "It should have stayed where it was."},
	"W6":                   {"Consumers get only committed records.", "The broker should have returned fewer records."},
	"W7":                   {"A leader epoch has one leader.", "The second broker should have got a new leader epoch."},
	"W8":                   {"Epochs increase with every change.", "The controller should have refused the request, because it was based on an older state."},
	"W9":                   {"A broker that may have lost data in a crash is in no ISR until it has caught up.", "The controller should have removed the broker from the ISR and the ELR when it registered again."},
	"W10":                  {"No fenced or stopping broker is in an ISR.", "The controller should have refused the change with INELIGIBLE_REPLICA."},
	"W11":                  {"A replica joins the ISR only when it has everything up to the high watermark and the start of the leader's epoch.", "The leader should have waited until the replica had caught up."},
	"W12":                  {"acks=all is confirmed only when min.insync.replicas replicas have the batch.", "The leader should have waited, or answered with NOT_ENOUGH_REPLICAS."},
	"W13":                  {"Followers never delete committed records.", "The replica should have deleted only what the leader does not have."},
	"W14":                  {"An epoch of the metadata quorum has one leader, whom a majority elected and who commits only what a majority has on disk.", "The voter should have followed Raft."},
	"W14/quorum":           {"An epoch of the metadata quorum has one leader, for one life of its process.", "It should have asked for votes in a new epoch: after a restart a voter does not lead the epoch of before."},
	"W14/meta-hw":          {"Metadata is committed when a majority of the voters has it on disk.", "The leader should have waited until a majority had synced the records."},
	"W14/vote":             {"A voter votes once in an epoch, also after a restart.", "The vote should have been on disk before the answer was sent."},
	"W15":                  {"Brokers apply only committed metadata, and all apply the same.", "Each node should have applied exactly the committed records."},
	"W15/isr-used":         {"A leader uses only an ISR that is committed.", "The controller should have answered when the change was committed."},
	"W15/controller-image": {"The controller decides by the committed metadata.", "The controller should have written a record for every change of its metadata."},
	"W16":                  {"A leader knows each producer's last five batches.", "The producer state should be that of the log."},
	"W17":                  {"Compaction removes only records with a later value of their key.", "The cleaner should have kept the record."},
	"W18":                  {"After a crash a log has everything that was synced.", "The broker should have synced the file, and the directory with its name, before it counted the records as durable."},
	"W18/opened":           {"After a restart a log has everything that was synced, without a gap.", "Recovery should have kept these records."},
	"W19":                  {"The leader epoch cache matches the log.", "Its entries should be those of the batches in the log."},
	"W20":                  {"An index finds the same records as a scan of the log.", "The lookup should have started at an earlier entry of the index."},
	"W21":                  {"A replica uses a fetch response only if its state is still that of the request.", "The replica should have dropped the response."},
	"W22":                  {"Below its high watermark a replica has only committed records.", "The replica should have kept a lower high watermark."},
	"W23":                  {"The files beside the logs promise only what is true.", "The broker should have stored a lower offset, or synced the records first."},
	"W24":                  {"A broker uses the configs of the committed metadata.", "The broker should have used the new value as soon as it had applied the metadata."},
	"W25":                  {"A broker has the role that the metadata gives it.", "The broker should have changed its role when it applied the metadata."},
	"W26":                  {"A log directory goes offline only if its disk has failed.", "The broker should not have used a file that it had closed or removed."},
	"W27":                  {"A snapshot has the state of the log below its offset.", "The node should have written all of its state, and nothing newer."},
	"W28":                  {"Each producer id is assigned once.", "The broker should have got a block of ids that no broker had before."},
	"W29":                  {"Replicas with all committed records stay eligible as leaders.", "The controller should have kept exactly these replicas in the ELR."},
	"W30":                  {"A follower stays in the ISR while it keeps up, and the ISR changes one step at a time.", "The leader should have waited with its proposal."},

	"S1": {"A share group skips no record.", "The leader should have kept the record available."},
	"S2": {"A record that was accepted or rejected is not delivered again.", "The leader should have left the record out."},
	"S3": {"A record has one holder, until its lock ends.", "The leader should have kept to the lock."},
	"S4": {"The delivery count rises by one with each delivery, up to the limit.", "The leader should have counted each delivery, and archived the record at the limit."},
	"S5": {"A share coordinator keeps confirmed writes, and fences earlier leaders.", "The coordinator should have answered from all records of its log."},
	"S6": {"A share group gets only committed records.", "The leader should have left the record out."},
	"S7": {"In record-limit mode a fetch acquires at most MaxRecords records.", "The leader should have acquired a part of the batch."},
	"S8": {"The lag of a share group counts no final record.", "The leader should have stored the number of its final records."},
	"S9": {"A share group finishes all records after the faults have ended.", "The leader should have delivered the record."},

	"V1":   {"There is an active controller soon after the faults have ended.", "The voters should have elected one."},
	"V2":   {"Every running broker is registered and unfenced soon after the faults have ended.", "The controller should have unfenced the broker."},
	"V3":   {"Every partition has a leader while a replica that may lead is running.", "The controller should have elected the in-sync replica when it was back."},
	"V4":   {"Every replica gets back into the ISR.", "The replica should have caught up and joined the ISR."},
	"EXIT": {"A broker runs until it is stopped, and starts again after a crash.", "The process should have continued; its log may say why it has not."},
	"V5":   {"Clients can write and read soon after the faults have ended.", "The request should have succeeded."},
	"V7":   {"A consumer group reads on soon after the faults have ended.", "The members should have joined one generation and read all records."},
	"V8":   {"Every operation of a client ends, with success or an error.", "The client should have got an error when its timeout had passed."},
	"V10":  {"Without faults, leaders and controllers stay.", "No election was needed."},
	"V11":  {"The high watermark moves as soon as all in-sync replicas have fetched.", "The leader should have moved it."},
	"V12":  {"Timeouts are enforced in time, also during faults.", "The coordinator or controller should have acted soon after the timeout."},
	"V13":  {"Every request gets a response.", "The broker should have responded, at least with an error."},
	"V14":  {"Background work ends.", "The node should have completed this work without a request."},
	"V15":  {"A client that retries gets a result.", "The responsible broker should have served the request."},
	"V16":  {"A waiting request is answered by its deadline.", "The broker should have responded when the time had passed."},
	"V17":  {"Clients go on while a minority of the nodes is down.", "The other nodes should have taken over its work."},
	"G13":  {"An assignment is balanced, and moves few partitions.", "The coordinator should have kept the promise of its assignor."},
	"V18":  {"A timeout has a cause.", "The cluster should have served the client in time."},
	"R6":   {"A fetch without records waits for its max.wait.ms.", "The broker should have waited."},
	"R4":   {"A retriable error ends when its cause does.", "The broker should have served the request."},
	"R5":   {"A broker refuses a request with a wrong epoch, generation or member.", "It should have answered with the error that fences the sender."},
	"C4":   {"A clean restart changes nothing.", "The broker should have read the same state from its disks."},
	"C1":   {"All replicas have the same records.", "The follower should have copied the log of its leader."},
	"C3":   {"All nodes have the same metadata.", "The node should have applied the same records."},
	"A1":   {"A client can do only what committed ACLs allow.", "The broker should have denied the request."},
	"A2":   {"A client can do all that committed ACLs allow.", "The broker should have allowed the request."},
	"A3":   {"A confirmed change of an ACL, a password or a quota takes effect.", "The controller should have committed the change before its response."},
	"A4":   {"A client is authenticated if and only if it has a valid credential.", "The broker should have used the committed credentials."},
	"R1":   {"A broker refuses a request only for a cause.", "The broker should have served the request, or returned a retriable error."},
	"R2":   {"A response is complete, and agrees with what the cluster has confirmed before.", "The response should have shown the confirmed state."},
	"R3":   {"A response agrees with the metadata, the configs and the logs.", "The broker should have answered from its state."},
	"A5":   {"A client is throttled as its committed quota says.", "The broker should have used the committed quotas."},

	"ASSERT": {"No program stops by itself.", "The program should have handled this case."},
	"SETUP":  {"A run has the topics that its plan declares.", "The plan should declare a topic that this cluster can have."},
	"LOSS":   {"One failed broker loses no acknowledged record.", "The record should still be there."},
	"BUDGET": {"The faults of budget mode lose no record that was acknowledged with acks=all.", "The record should still be there."},
}
