package text

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/report/recording"
	"trial/sim/service"
	"trial/sim/service/ledger"
)

// faultWords has the sentence for each fault and workload event. Fault fills in the placeholders.
var faultWords = map[faults.Action]string{
	"kill":     "{who} {is} killed{at}{restart}",
	"power":    "{who} lose{s} power{at}{restart}",
	"stop":     "{who} {is} told to shut down gracefully{at}{restart}",
	"replace":  "{who} {is} shut down and replaced, with empty ephemeral volumes{at}{restart}",
	"lose":     "the host of {who} fails, with its ephemeral volumes{at}{restart}",
	"losedisk": "the disk of {who} is destroyed{at}{restart}",
	"roll":     "a rolling restart of {who} begins",
	"pause":    "{who} {is} frozen{during}",
	"stall":    "one thread{thread} of {who} is frozen{during}",

	"cut":    "the network drops all packets {link}{during}",
	"clog":   "traffic {link} stalls{during}",
	"slow":   "traffic {link} is slowed by {by}{during}",
	"reset":  "all connections {link} are reset{at}",
	"flip":   "one message {link} is corrupted{at}",
	"hold":   "{requests} from {who} are {delayed}",
	"late":   "one of the {requests} from {who} is delayed",
	"refuse": "{refused} with {error}{during}",
	"deny":   "the brokers deny {class} access{topic} to {who}{during}",

	"slowdisk":     "each disk operation of {who} takes {by} longer{during}",
	"slowsync":     "each fsync of {who} takes {by} longer{during}",
	"fulldisk":     "the disk of {who} is full{during}",
	"failappend":   "the next disk write of {who} fails{at}",
	"shortappend":  "the next disk write of {who} writes only part of its data{at}",
	"failsync":     "the next fsync of {who} fails{at}",
	"failread":     "the next disk read of {who} fails{at}",
	"shortread":    "the next disk read of {who} returns only part of its data{at}",
	"failcreate":   "the next file creation of {who} fails{at}",
	"failrename":   "the next file rename of {who} fails{at}",
	"faildelete":   "the next file deletion of {who} fails{at}",
	"failtruncate": "the next file truncation of {who} fails{at}",
	"faildirsync":  "the next directory fsync of {who} fails{at}",
	"rot":          "one byte of a log on {who} is corrupted",
	"misdirect":    "one log write of {who} goes to the wrong disk sectors",
	"latetimer":    "timers of {who} fire up to {by} late{during}",
	"clockahead":   "the clock of {who} is {by} ahead{during}",
	"clockback":    "the clock of {who} is {by} behind{during}",

	service.Burst:            "the input gets 1,000 extra records a second{during}",
	service.LargeRecords:     "input records are padded to 100 kB{during}",
	service.Silence:          "no input is sent{during}",
	service.SingleRecords:    "the input slows to one record every 2s{during}",
	service.Watch:            "the workload continues{during}",
	service.HotKey:           "all input records have the same key{during}",
	service.Transactions:     "the input is produced in transactions{during}",
	service.Compaction:       "the input topics are compacted{during}",
	service.EndLoad:          "the input ends",
	service.EndHalfLoad:      "the input ends for half of the keys",
	service.RepeatedRecord:   "the latest input record is sent again",
	service.Tombstone:        "an input record without a value (a tombstone) is sent",
	service.MalformedRecord:  "an input record with a truncated value is sent",
	service.OversizedRecord:  "an input record of the maximum size is sent",
	service.VariedRecord:     "an edge-case input record is sent, {detail}",
	service.AbortedRecord:    "an input record is sent in a transaction that is aborted",
	service.ConcurrentCopies: "some inputs are sent twice at once",
	service.ReversedParts:    "related input records are sent in reverse order",
	service.DeleteRecords:    "all input records so far are deleted, as by retention",
	service.AddPartitions:    "each input topic gets two more partitions",
	service.AddTopics:        "topics with names like those of the input topics are created",
	service.AddReplica:       "{who} gets one more instance",
	service.StartWith:        "the run starts with {detail}",
	service.StartAlone:       "{who} starts with a single instance",
	service.RollForward:      "the new release is rolled out",
	service.RollHalfway:      "the new release is rolled out to half of the instances of {who}",
	service.RollBack:         "the previous release is rolled out again",
	service.WatchLiveness:    "Trial watches the liveness probe of {who}{during}",
	service.FastForward:      "all clocks jump forward by {by}",
	service.MonthEnd:         "all clocks jump to the last second of the month",
	service.ShortTCPTimeouts: "TCP timeouts are shortened",
}

var brokerName = regexp.MustCompile(`^n\d+$`)

// Fault describes a fault in English: "app-1 is killed just after a commit, and restarts 1s later" for "kill app-1 after commit for 1s".
func Fault(e ledger.Fault) string {
	if e.Words != "" {
		return e.Words
	}
	e = e.Shown()
	f, nodes, thread := service.ForCluster(e.Spec), strings.Join(e.Nodes, ", "), ""
	if faultWords[f.Action] == "" {
		return cmp.Or(map[faults.Action]string{"calm": "all faults end"}[f.Action], e.WithNodes())
	}
	if f.Thread != "" {
		thread = " (" + f.Thread + ")"
	}
	who, link := targetWords(f.Left, nodes, "all brokers"), ""
	others := "the brokers"
	if len(f.Left) > 0 && (brokerName.MatchString(f.Left[0].Node) || f.Left[0].Of != "" && f.Left[0].Node != faults.Service || f.Left[0].Node == faults.Controller) {
		others = "the other brokers"
	}
	if f.Right != nil {
		first, _, _ := strings.Cut(nodes, ",") // the nodes of both sides
		from, to := targetWords(f.Left, first, "the brokers"), targetWords(f.Right, "", others)
		if link = "between " + from + " and " + to; f.OneWay {
			link = "from " + from + " to " + to
		} else if len(f.Left)+len(f.Right) > 2 { // "between a and b and c" would hide the sides
			link = "between " + from + " on one side and " + to + " on the other"
		}
	}
	is, s := "is", "s"
	if len(f.Left) > 1 || len(f.Left) == 1 && slices.Contains([]string{faults.Rest, faults.Everyone, faults.Zone}, f.Left[0].Node) {
		is, s = "are", ""
	}
	at, during, restart, delayed := timeWords(f, time.Duration(e.Ended), s)
	topic := ""
	if f.Topic != "" {
		topic = " on " + f.Topic
	}
	return strings.NewReplacer("{who}", who, "{is}", is, "{s}", s, "{link}", link, "{at}", at, "{during}", during, "{restart}", restart, "{delayed}", delayed,
		"{by}", f.By.String(), "{thread}", thread, "{detail}", f.Detail, "{class}", f.Class, "{topic}", topic, "{requests}", requestWords(f.Class),
		"{refused}", refusedWords(f, who, topic), "{error}", cmp.Or(errorWords[f.Error], f.Error)).Replace(faultWords[f.Action])
}

// targetWords names the targets of a fault. nodes are those that had their roles, if they are known, and rest stands for that role.
func targetWords(targets []faults.Target, nodes, rest string) string {
	isBroker := func(t faults.Target) bool { return brokerName.MatchString(t.String()) }
	text := phrase.List(xslices.Map(targets, func(t faults.Target) string {
		switch {
		case isBroker(t):
			return "broker " + t.Node
		case t.Node == faults.Rest:
			return rest
		case t.Node == faults.Everyone:
			return "all clients"
		case t.Node == faults.Zone:
			return "all nodes in " + t.String()
		case t.Node == faults.Leader, t.Node == faults.Follower, t.Node == faults.Controller:
			return "the " + t.String()
		}
		return t.String()
	}), "and")
	if len(targets) > 1 && xslices.Count(targets, isBroker) == len(targets) {
		text = "brokers " + phrase.List(xslices.Map(targets, faults.Target.String), "and")
	}
	if nodes != "" && !slices.ContainsFunc(targets, func(t faults.Target) bool { return t.String() == nodes }) {
		text += " (" + nodes + ")"
	}
	return text
}

// timeWords returns the placeholders that say when a fault begins and ends. s is the ending of a verb for its targets.
func timeWords(f faults.Fault, ended time.Duration, s string) (at, during, restart, delayed string) {
	switch {
	case ended > 0:
		during, restart = " until "+ledger.When(ended), ", and restart"+s+" at "+ledger.When(ended)
	case f.Until.When != "":
		during, restart = " until "+pointWords(f.Until), ", and stay"+s+" down until "+pointWords(f.Until)
	case service.Stays(f):
		during, restart = " indefinitely", ", and stay"+s+" down"
	case f.For > 0:
		during, restart = " for "+f.For.String(), ", and restart"+s+" "+f.For.String()+" later"
		if f.Action == faults.Stop || f.Action == faults.Replace { // the shutdown may take longer
			restart += " at the earliest"
		}
	}
	if delayed = "delayed by " + f.For.String(); f.Until.When != "" {
		delayed = "held" + during
	}
	if f.Request.When == "" || f.Request.Missed {
		return "", during, restart, delayed
	}
	at = " just " + string(f.Request.When) + " " + pointWords(f.Request)
	return at, during + ", starting" + at, restart, delayed + ", starting" + at
}

var pointNouns = map[faults.RequestKind]string{
	faults.SendRequest: "a send", faults.CommitRequest: "a commit", faults.FetchRequest: "a fetch", faults.JoinRequest: "a group join",
	faults.CallRequest: "an external call", faults.SyncRequest: "an fsync", faults.NamedRequest: `the request "…"`, faults.StatementSent: `the statement "…"`,
	faults.LinePrinted: `the log line "…"`, faults.LineReached: "the line …", faults.TimedOut: "a timeout of …", faults.Exited: "an exit",
	faults.GaveUp: "the service gives up", faults.Renamed: "renaming a file", faults.Acknowledged: "a write was acknowledged",
}

// pointWords names an injection point.
func pointWords(r faults.RequestFault) string {
	text := strings.Replace(pointNouns[r.Kind], "…", r.Text, 1)
	if r.Peer != "" {
		text = "a call to " + r.Peer
	}
	if r.Of != "" {
		text += " of " + r.Of
	}
	return text
}

// requestWords names a class of messages, in the plural.
func requestWords(class string) string {
	return strings.NewReplacer("call request", "call", "statement request", "statement").Replace(recording.MessageName(class)) + "s"
}

var errorWords = map[string]string{faults.AnyError: "retriable errors", "no-response": "no response"}

// refusedWords says which requests fail.
func refusedWords(f faults.Fault, who, topic string) string {
	class, isOne := strings.CutPrefix(f.Class, "one-")
	class, isApplied := strings.CutSuffix(class, plan.AnswerSuffix)
	text, s := requestWords(class)+topic, ""
	if f.Text != "" {
		text += ` with "` + f.Text + `"`
	}
	if isOne {
		text, s = "one of the "+text, "s"
	} else if f.Error == faults.AnyError || !f.RefusesClient() && class != "call" && class != "statement" { // half of them, at random
		text = "some " + text
	}
	if f.RefusesClient() {
		text += " from " + who
	} else {
		text += " to " + who
	}
	if isApplied {
		text += " take" + s + " effect, but then"
	}
	return text + " fail" + s
}

// FaultSteps returns the steps of a fault. A fault that is not compound is its own only step.
func FaultSteps(all ledger.FaultSteps, f ledger.Fault) ledger.FaultSteps {
	if steps := all.Of(f); len(steps) > 0 {
		return steps
	}
	return ledger.FaultSteps{{Began: f.At, Fault: f.String(), At: f.At, Text: Fault(f)}}
}
