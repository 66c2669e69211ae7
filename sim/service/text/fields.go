package text

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

var (
	part        = regexp.MustCompile(`\[.*?\]|\{.*?\}`)
	placeholder = regexp.MustCompile(`\{.*?\}`)
)

// fill fills a template. value returns false for a placeholder without a value. If one outside brackets has none, the result is "".
func fill(template string, value func(name string, isOptional bool) (string, bool)) string {
	isComplete := true
	text := part.ReplaceAllStringFunc(template, func(part string) string {
		isOptional, hasAll := part[0] == '[', true
		text := placeholder.ReplaceAllStringFunc(strings.Trim(part, "[]"), func(name string) string {
			text, has := value(strings.Trim(name, "{}"), isOptional)
			hasAll = hasAll && has
			return text
		})
		if isComplete = isComplete && (hasAll || isOptional); !hasAll {
			return ""
		}
		return text
	})
	if !isComplete {
		return ""
	}
	return text
}

// field returns a value of an event in words, or "" if the event has none.
func field(e *causes.Entry, name string) string {
	switch name {
	case "machine":
		return e.Machine
	case "who": // the service that acted
		return cmp.Or(either(e.Kind == ledger.Requested, e.Peer, e.Machine), "the service")
	case "peer":
		return e.Peer
	case "group":
		return e.Group
	case "topic":
		return e.Topic
	case "partition":
		return fmt.Sprintf("%s-%d", e.Topic, *e.Partition)
	case "offset":
		return fmt.Sprint(*e.Offset)
	case "next":
		return fmt.Sprint(*e.Offset + 1)
	case "place":
		return e.Record.Place()
	case "record":
		return e.Record.String()
	case "other":
		return e.Other.Place()
	case "word":
		return e.Word
	case "and", "or":
		return phrase.List(e.Args, name)
	case "at":
		return ledger.When(e.At)
	case "until":
		return ledger.When(e.Until)
	case "lasted":
		return e.Lasted.String()
	case "count":
		return fmt.Sprint(e.Count)
	case "tries":
		return either(e.Tries > 0, fmt.Sprint(e.Tries), "")
	case "times":
		return phrase.Count(e.Tries, "time")
	case "often":
		return either(e.Tries > 2, phrase.Count(e.Tries, "time"), "twice")
	case "records":
		return either(e.Part[1] > 0, fmt.Sprintf("%d of the %d nearest records", e.Count, e.Part[1]), phrase.Count(e.Count, "other record"))
	case "part":
		return fmt.Sprintf("%d of %d", e.Part[0], e.Part[1])
	case "outcome":
		return e.Outcome
	case "error":
		return e.Error
	case "api":
		return e.API
	case "effect":
		return either(e.Topic != "", "output", "side effect")
	case "allowed":
		return e.Allowed.Explanation()
	case "allowed-cause":
		return e.Allowed.Cause
	case "allowed-advice":
		return e.Allowed.Advice()
	case "allowed-partition":
		return e.Allowed.Name
	}
	return clause(e, name)
}

// clause is field for the values that are parts of sentences.
func clause(e *causes.Entry, name string) string {
	switch name {
	case "released":
		return releases[e.Kind].did
	case "early":
		return releases[e.Kind].didEarly
	case "release":
		return releases[e.Kind].noun
	case "ended":
		if e.Injected == nil {
			return "exited"
		}
		return either(e.Injected.Action() == faults.Stop, "was told to shut down", "was killed")
	case "noun":
		return attemptNouns[e.Kind]
	case "attempt":
		subject := either(e.Tries > 1, "the last of "+phrase.Count(e.Tries, attemptNouns[e.Kind]), "the "+attemptNouns[e.Kind])
		return subject + either(e.Kind == ledger.Produced, " to "+e.Topic, "") + " at " + ledger.When(e.At) + " " + result(e.Event)
	case "result":
		return result(e.Event)
	case "transaction":
		return unfinished(e.Txn)
	case "timeout":
		return timeout(e.Event)
	case "went":
		return map[string]string{"expired": "their sessions timed out", "late": "they did not join a rebalance in time", "left": "they asked to leave"}[e.Outcome]
	case "share-end":
		return shareEnd(e.Event)
	case "activity":
		last := xslices.Map(e.Series, func(x ledger.Event) string { return x.API + " at " + ledger.When(x.At) })
		return either(len(e.Args) > 0, "the process still sends "+phrase.List(e.Args, "and"), "the process sends no requests now") +
			either(len(last) > 0, ", and sent its last "+phrase.List(last, "and"), "")
	}
	panic("text: a template has the unknown field " + name)
}

func either(is bool, yes, no string) string {
	if is {
		return yes
	}
	return no
}

var releases = map[ledger.Kind]struct{ noun, did, didEarly string }{
	ledger.Committed: {"commit", "committed past the record", "committed before its work on the record was done"},
	ledger.ShareAck:  {"acceptance", "accepted the record", "accepted the record before its work on it was done"},
	ledger.Requested: {"response", "answered the request", "answered the request before its work on it was durable"},
}

var attemptNouns = map[ledger.Kind]string{ledger.Produced: "send", ledger.Called: "call", ledger.Statement: "statement", ledger.Processed: "effect",
	ledger.DBRollback: "database transaction"}

// result ends a sentence whose subject is an attempt.
func result(e ledger.Event) string {
	switch isSend, broker := e.Kind == ledger.Produced, cmp.Or(e.Peer, "the broker"); {
	case isSend && e.Error != "":
		return "got " + e.Error + " from " + broker
	case e.Kind == ledger.DBRollback:
		return "failed (its connection broke)"
	case e.Acks == "0":
		return "asked for no response (acks=0)"
	case e.Outcome == ledger.NoResponse:
		return "got no response" + either(isSend, " from "+broker, "")
	case isSend:
		return either(ledger.Acked(e.Record), "was acknowledged", "was in "+unfinished(e.Txn))
	case e.Error != "":
		return "failed (" + e.Error + ")"
	case e.Outcome == ledger.Rejected || e.Status != 0 && !e.Executed:
		return fmt.Sprint("got HTTP ", e.Status)
	case e.Executed || e.SQL == nil:
		return "succeeded"
	}
	return either(ledger.IsRolledBack(e.SQL), "was rolled back", "left no committed change")
}

// unfinished describes a transaction whose commit was not acknowledged.
func unfinished(x *wiretap.Txn) string {
	switch {
	case x == nil:
		return ""
	case x.State == wiretap.TxnAborted:
		return "a transaction that it aborted at " + ledger.When(x.Ended)
	case x.State == wiretap.TxnOpen:
		return "a transaction that was not committed"
	case x.Code != 0:
		return "a transaction whose commit failed: " + wire.ErrorName(x.Code)
	}
	return "a transaction whose commit got no response"
}

// timeout names the timeout behind the removal of a member.
func timeout(e ledger.Event) string {
	switch {
	case e.Outcome == "expired" && e.Lasted > 0:
		return fmt.Sprintf("the coordinator got no heartbeat for %v (session.timeout.ms)", e.Lasted)
	case e.Outcome == "expired":
		return "the coordinator got no heartbeat for a whole session (group.consumer.session.timeout.ms)"
	case e.Outcome == "late":
		return fmt.Sprintf("it did not finish a rebalance within %v (its rebalance timeout, usually max.poll.interval.ms)", e.Lasted)
	}
	return fmt.Sprintf("it did not poll for %v (max.poll.interval.ms)", e.Lasted)
}

// shareEnd says how a delivery in a share group failed.
func shareEnd(e ledger.Event) string {
	return map[string]string{"released": e.Machine + " released it", "expired": "the lock of " + e.Machine + " expired",
		"closed": "the share session of " + e.Machine + " ended, which released it", "archived": "the group archived it"}[e.Outcome]
}

// jump says how far the clocks jumped, in days and hours if it has any.
func jump(e ledger.Event) string {
	hours := int64(e.Lasted.Round(time.Hour) / time.Hour)
	text := clock.Duration(e.Lasted).String()
	if e.Lasted >= time.Hour {
		parts := []string{either(hours >= 24, phrase.Count(hours/24, "day"), ""), either(hours%24 > 0, phrase.Count(hours%24, "hour"), "")}
		text = strings.Join(xslices.Filter(parts, func(part string) bool { return part != "" }), " and ")
	}
	return text + either(e.Injected.Action() == service.MonthEnd, ", to the last second of a month", "")
}
