package simtest

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/internal/report/overview"
	"trial/internal/service/causes"
	"trial/internal/service/promise"
	"trial/internal/xslices"
)

// brief is a violated guarantee as go test prints it. The HTML report uses the whole text of the failure.
type brief struct {
	Text   string
	Faults promise.Faults // that its events show
	// TellsLoss is set if its cause and events already show how the brokers lost a record.
	TellsLoss bool
	Told      *overview.Story   // for the HTML report
	Codes     []string          // for Config.WantCode
	Weakness  *promise.Weakness // nil unless Kafka is to blame
}

// violate fails the run with a violated guarantee. place precedes the headline, and code has the lines that explain the program's part.
func (c *Cluster) violate(key, place string, f *promise.Failure, code string) {
	c.mu.Lock()
	planned := c.script.story.Planned()
	c.mu.Unlock()
	if len(planned) <= promise.MostNeeded { // the report lists more of them below the timeline
		f.TellNeeded(planned)
	}
	head := place + f.Title() + promise.Labelled("expected", f.Expected) + promise.Labelled("actual", f.Actual) +
		promise.Labelled("cause", f.Reason) + promise.Labelled("fix", f.Advice.Text) + code
	text, told := head+f.Story.Details(), new(overview.StoryOf(f))
	lines := slices.Concat([]string{head}, f.Brief(), c.stalledGoroutines(f))
	c.mu.Lock()
	key = keyWith(f.Weakness, key)
	c.noteBrief(text, brief{strings.Join(lines, "\n  "), f.Faults(), f.Code == causes.Acks1, told, f.Codes(), f.Weakness})
	if c.placeOf(key) == 0 {
		c.seen.Told, c.seen.FirstLoss = told, f.FirstLoss()
	}
	c.mu.Unlock()
	c.failed(failure{key, c.now(), text})
}

// noteBrief adds the brief of the failure with a text. The caller holds c.mu.
func (c *Cluster) noteBrief(text string, b brief) {
	if c.seen.Briefs == nil {
		c.seen.Briefs = map[string]brief{}
	}
	c.seen.Briefs[text] = b
}

// stalledGoroutines returns where a stalled service of Live waits in the user's code. Other failures get no lines.
func (c *Cluster) stalledGoroutines(f *promise.Failure) []string {
	why := f.Explanation()
	if c.live == nil || f.Weakness != nil || !why.Waits && (f.Kind != promise.Stopped || f.Replica == "") {
		return nil
	}
	machine := cmp.Or(why.Owes, f.Replica)
	stacks := c.live.stacksBelow(c.mainGoroutine(machine))
	if len(stacks) == 0 || !c.stage.Up(machine) {
		return nil
	}
	return append([]string{"the goroutines of " + machine + ":"}, xslices.Map(stacks, func(line string) string { return "  " + line })...)
}

// printed returns the failure with an index as go test prints it. Config.WantFailure matches this text.
func (o *outcome) printed(i int) failure {
	f := o.fails[i]
	switch {
	case o.followsLoss(i):
		f.text = o.BrokenClaim + " fails on the lost records"
	case i == 1 && o.repeatsLoss(): // keep only its count and its unsafe settings
		f.text = afterLossCount.ReplaceAllString(f.text, "$1")
	default:
		f.text = cmp.Or(o.Briefs[f.text].Text, f.text)
	}
	return f
}

// repeatsLoss reports whether the second failure is a loss of records that the first one already explains.
func (o *outcome) repeatsLoss() bool {
	return len(o.fails) == 2 && o.fails[1].key == losslessKey && o.Briefs[o.fails[0].text].TellsLoss
}

var afterLossCount = regexp.MustCompile(`^(.*? lost(?:` + permittedLoss + `)?)[.:].*`)

// showsEvent reports whether a report has an event with the time and the text of a log line. Events pad their times with zeros.
func showsEvent(report, line string) bool {
	when, text, _ := strings.Cut(line, "  ")
	at, err := time.ParseDuration(when)
	return err == nil && strings.Contains(report, " "+promise.When(at)+"  "+text+"\n")
}

// faultsInEvents returns the faults that the report need not list, because its events show them.
func (o *outcome) faultsInEvents() promise.Faults {
	if o.faultsInStory != nil {
		return o.faultsInStory
	}
	return o.Briefs[o.fails[0].text].Faults
}
