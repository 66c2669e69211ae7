package simtest

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
	"trial/sim/simtest/internal/testrun"
)

// The maximum number of event lines in a failure report of Run: for a violated rule, and for a lost record.
const (
	mostStoryLines = 6
	mostLossLines  = 10
)

// runStory tells what led to the violation of a rule, or how a record was lost within what the configuration allows.
func (c *Cluster) runStory(o *testrun.Outcome, rec *recording.Recording) string {
	v := rec.Result.Violations
	rule := len(v) > 0 && v[0].Rule != testrun.PanicRule && slices.ContainsFunc(o.Fails, func(f testrun.Failure) bool { return f.Key == v[0].Rule })
	lost := slices.IndexFunc(o.Fails, func(f testrun.Failure) bool { return f.Key == testrun.LosslessKey })
	if !rule && (lost < 0 || rec.Result.Lost == 0) {
		return ""
	}
	if !rule {
		if loss, ok := c.lossToTell(rec, lost == 0); ok {
			setExample(&o.Loss, loss, lost == 0)
			o.Fails[lost].Text = o.Loss.String()
			return o.StoryText(loss.Story, mostLossLines, lost == 0)
		}
	}
	s := explain.Verdict(rec)
	if !rule && len(s.Steps) == 0 { // the topic of the loss is deleted
		return ""
	}
	s.Why = ""
	return o.StoryText(s, mostStoryLines, rule && o.Key() == v[0].Rule || lost == 0)
}

// lossToTell returns the first lost record. If the report begins with a failed check, it prefers the record which that names.
func (c *Cluster) lossToTell(rec *recording.Recording, leadsReport bool) (explain.Loss, bool) {
	rec.Contents = map[history.RecordID]string{}
	var named history.RecordID
	for _, p := range c.producers {
		for _, s := range p.sent {
			rec.Contents[s.s.Record] = ledger.Content(s.Key, s.Value)
			if r := simulated(s); c.found != nil && r.Place() == c.found.Record.Place() && r.Value == c.found.Record.Value {
				named = s.s.Record
			}
		}
	}
	if named != 0 && !leadsReport {
		if loss, ok := explain.LossOf(rec, named); ok {
			return loss, true
		}
	}
	return explain.FirstLoss(rec)
}

// setExample replaces the checker's example of a loss by the record of the story. If the story has a cause, that replaces the
// checker's general reason.
func setExample(l *testrun.Loss, loss explain.Loss, leadsReport bool) {
	which := ". One of them is "
	if loss.IsFirst && leadsReport {
		which = ". The first is "
	}
	if loss.Story.Why != "" {
		l.Reason = ""
	}
	l.Detail = l.Reason + which + loss.Name + ", sent by " + loss.Producer
}

// nameOf implements checks.Names. Numbers mean nothing to the author of the test, so clients and groups get their names, and a
// record gets its content: record 1/217 (key "k", value "order 216").
func (c *Cluster) nameOf(value any, text string) string {
	switch x := value.(type) {
	case checks.Client:
		if name := c.stage.ClientName(int32(x)); name != "" {
			return "client " + name
		}
	case checks.Group:
		if name := c.stage.GroupName(int32(x)); name != "" {
			return "group " + name
		}
	case history.RecordID:
		for _, p := range c.producers {
			for _, s := range p.sent {
				if x != 0 && s.s.Record == x {
					return text + ledger.Content(s.Key, s.Value)
				}
			}
		}
	}
	return text
}
