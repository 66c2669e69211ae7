package explain

import (
	"cmp"
	"strings"

	"trial/checks"
	"trial/internal/data/xslices"
)

// promiseOf returns the guarantee that a fact has violated. A rule may have several.
func promiseOf(rule, fact string) string { return cmp.Or(promises[rule+"/"+fact], Promise(rule)) }

// Promise returns what a rule guarantees, in one short sentence.
func Promise(rule string) string {
	if promise, ok := promises[rule]; ok {
		return promise
	}
	first, _, _ := strings.Cut(ruleInfo(rule).Promise, ". ")
	return sentence(strings.ReplaceAll(first, "`", ""))
}

// ruleInfo returns the description of a rule; it is empty for a rule of a user's checker.
func ruleInfo(rule string) *checks.RuleInfo {
	return cmp.Or(xslices.Find(checks.Rules(), func(r *checks.RuleInfo) bool { return r.Code == rule }), &checks.RuleInfo{})
}

// promises has guarantees in one short sentence, by rule or by rule and fact. It is long because it is a table.
var promises = map[string]string{
	"L1":  "Every offset has one record, for all readers.",
	"L2":  "An idempotent producer's record is in the log only once.",
	"L3":  "A record that was acknowledged with acks=all is never lost.",
	"L4":  "The records of an idempotent producer keep their order.",
	"L5":  "A record that was refused is never delivered.",
	"L6":  "A consumer skips no record, and gets none twice.",
	"L7":  "Consumers get only committed records.",
	"L8":  "The latest offset is above every record that was acknowledged with acks=all.",
	"L9":  "A record arrives as it was sent.",
	"L10": "An acks=1 record is lost only if its leader fails before another replica has the record.",
	"L11": "Deleted records do not come back.",
	"C5":  "The log has only records that clients sent.",
	"LIN": "Whoever asks after a write was acknowledged sees it.",
	"P1":  "Whoever asks after a write was acknowledged sees it.",

	"T1":             "A transaction is committed in all its partitions or in none.",
	"T2":             "A read_committed consumer gets no record of an aborted or open transaction.",
	"T3":             "A read_committed consumer gets every committed record.",
	"T4":             "Records are in an open transaction only while their coordinator knows of it.",
	"T5":             "When a new producer has taken over a transactional.id, the old one is fenced.",
	"T6":             "Every partition of a transaction gets the marker with the coordinator's decision.",
	"T6/serve":       "A response lists the aborted transactions of its records, so that the consumer skips them.",
	"T7":             "Transactions do not read each other's records.",
	"T8":             "Each input record is processed in exactly one committed transaction.",
	"T9":             "A coordinator has the state that its log has, and never returns to an older producer epoch.",
	"T9/hw":          "A transaction changes its state as Kafka permits, and the next one has a new producer epoch.",
	"T9/txn-told":    "A producer gets only a producer epoch that is committed.",
	"T9/txn-timeout": "A transaction is aborted only after its timeout.",
	"P4":             "A producer id with its epoch belongs to one producer.",
	"V6":             "No transaction stays open for longer than its timeout.",

	"G1":                        "A generation has each member once, and each partition once.",
	"G2":                        "A partition gets a new owner only after the old one has given it up.",
	"G3":                        "Every partition has an owner when the group is idle.",
	"G4":                        "A member that joins again does not get an older generation.",
	"G5":                        "Only current members of a group commit offsets.",
	"G6":                        "A new owner starts at the last committed offset.",
	"G7":                        "An offset is committed only after the records below it were processed.",
	"G8":                        "A group rebalances only when a member joins, leaves or is removed.",
	"G8/group":                  "A client is a member only after it has joined with the member id that it got.",
	"G9":                        "A coordinator has the same offsets and members as its log.",
	"G9/group-member-confirmed": "A coordinator tells members only what is in its log.",
	"G9/group-gone":             "A coordinator removes a member only after its session timeout or its rebalance timeout.",
	"G10":                       "A committed offset is kept for its retention time.",
	"G11":                       "A member and its coordinator agree about the end of the membership.",
	"G10/append":                "A group is not deleted while it has offsets, not even in an open transaction.",
	"G10/meta-apply":            "The committed offsets of a topic are deleted with it.",
	"G10/group-offsets-removed": "A committed offset does not expire while a member of the group reads the partition.",

	"W1":                   "Two replicas never have different batches at one offset of one leader epoch.",
	"W2":                   "A new leader has all committed records.",
	"W3":                   "Every in-sync replica has every committed record.",
	"W4":                   "The high watermark waits for every in-sync replica.",
	"W5":                   "The high watermark of a leader never decreases.",
	"W6":                   "Consumers get only committed records.",
	"W7":                   "A leader epoch has one leader.",
	"W8":                   "Epochs increase with every change.",
	"W9":                   "A broker that may have lost data in a crash is in no ISR until it has caught up.",
	"W10":                  "No fenced or stopping broker is in an ISR.",
	"W11":                  "A replica joins the ISR only when it has everything up to the high watermark and the start of the leader's epoch.",
	"W12":                  "acks=all is confirmed only when min.insync.replicas replicas have the batch.",
	"W13":                  "Followers never delete committed records.",
	"W14":                  "An epoch of the metadata quorum has one leader, whom a majority elected and who commits only what a majority has on disk.",
	"W14/quorum":           "An epoch of the metadata quorum has one leader, for one life of its process.",
	"W14/meta-hw":          "Metadata is committed when a majority of the voters has it on disk.",
	"W14/vote":             "A voter votes once in an epoch, also after a restart.",
	"W15":                  "Brokers apply only committed metadata, and all apply the same.",
	"W15/isr-used":         "A leader uses only an ISR that is committed.",
	"W15/controller-image": "The controller decides by the committed metadata.",
	"W16":                  "A leader knows each producer's last five batches.",
	"W17":                  "Compaction removes only records with a later value of their key.",
	"W18":                  "After a crash a log has everything that was synced.",
	"W18/opened":           "After a restart a log has everything that was synced, without a gap.",
	"W19":                  "The leader epoch cache matches the log.",
	"W20":                  "An index finds the same records as a scan of the log.",
	"W21":                  "A replica uses a fetch response only if its state is still that of the request.",
	"W22":                  "Below its high watermark a replica has only committed records.",
	"W23":                  "The files beside the logs promise only what is true.",
	"W24":                  "A broker uses the configs of the committed metadata.",
	"W25":                  "A broker has the role that the metadata gives it.",
	"W26":                  "A log directory goes offline only if its disk has failed.",
	"W27":                  "A snapshot has the state of the log below its offset.",
	"W28":                  "Each producer id is assigned once.",
	"W29":                  "Replicas with all committed records stay eligible as leaders.",
	"W30":                  "A follower stays in the ISR while it keeps up, and the ISR changes one step at a time.",

	"S1": "A share group skips no record.",
	"S2": "A record that was accepted or rejected is not delivered again.",
	"S3": "A record has one holder, until its lock ends.",
	"S4": "The delivery count rises by one with each delivery, up to the limit.",
	"S5": "A share coordinator keeps confirmed writes, and fences earlier leaders.",
	"S6": "A share group gets only committed records.",
	"S7": "In record-limit mode a fetch acquires at most MaxRecords records.",
	"S8": "The lag of a share group counts no final record.",
	"S9": "A share group finishes all records after the faults have ended.",

	"V1":   "There is an active controller soon after the faults have ended.",
	"V2":   "Every running broker is registered and unfenced soon after the faults have ended.",
	"V3":   "Every partition has a leader while a replica that may lead is running.",
	"V4":   "Every replica gets back into the ISR.",
	"EXIT": "A broker runs until it is stopped, and starts again after a crash.",
	"V5":   "Clients can write and read soon after the faults have ended.",
	"V7":   "A consumer group reads on soon after the faults have ended.",
	"V8":   "Every operation of a client ends, with success or an error.",
	"V10":  "Without faults, leaders and controllers stay.",
	"V11":  "The high watermark moves as soon as all in-sync replicas have fetched.",
	"V12":  "Timeouts are enforced in time, also during faults.",
	"V13":  "Every request gets a response.",
	"V14":  "Background work ends.",
	"V15":  "A client that retries gets a result.",
	"V16":  "A waiting request is answered by its deadline.",
	"V17":  "Clients go on while a minority of the nodes is down.",
	"G13":  "An assignment is balanced, and moves few partitions.",
	"V18":  "A timeout has a cause.",
	"R6":   "A fetch without records waits for its max.wait.ms.",
	"R4":   "A retriable error ends when its cause does.",
	"R5":   "A broker refuses a request with a wrong epoch, generation or member.",
	"C4":   "A clean restart changes nothing.",
	"C1":   "All replicas have the same records.",
	"C3":   "All nodes have the same metadata.",
	"A1":   "A client can do only what committed ACLs allow.",
	"A2":   "A client can do all that committed ACLs allow.",
	"A3":   "A confirmed change of an ACL, a password or a quota takes effect.",
	"A4":   "A client is authenticated if and only if it has a valid credential.",
	"R1":   "A broker refuses a request only for a cause.",
	"R2":   "A response is complete, and agrees with what the cluster has confirmed before.",
	"R3":   "A response agrees with the metadata, the configs and the logs.",
	"A5":   "A client is throttled as its committed quota says.",

	"ASSERT": "No program stops by itself.",
	"SETUP":  "A run has the topics that its plan declares.",
	"LOSS":   "One failed broker loses no acknowledged record.",
	"BUDGET": "The faults of budget mode lose no record that was acknowledged with acks=all.",
}
