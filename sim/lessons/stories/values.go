package stories

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/sim/cluster/plan"
)

// placeholder is a setting in a caption: its owner, its name, its default, and its form. {c1 max.poll.records 500} is
// a value, {c1 session.timeout.ms 45000 s} a time such as "45 s", {shop keys - keys} describes keys, and
// {c1 commit after commits} says when a consumer commits.
var placeholder = regexp.MustCompile(`\{([\w-]+) ([\w.]+)(?: ([^ }]+))?(?: (s|keys|commits))?\}`)

// outcome is a part of a caption that says what Kafka does, not what the script does: [name: text]. The answer of the
// story says whether a run has shown it. The name "usual" stands for a run without surprises.
var outcome = regexp.MustCompile(`\[(\w+):([^\]]*)\]`)

// fill replaces the placeholders in a text by the settings of a plan. With a run r, the text has only what happened in it.
func fill(text string, p *plan.Plan, r *Run) string {
	text = outcome.ReplaceAllStringFunc(text, func(s string) string {
		m := outcome.FindStringSubmatch(s)
		return when(r == nil || r.Answer.shown[m[1]], m[2])
	})
	return placeholder.ReplaceAllStringFunc(text, func(s string) string {
		m := placeholder.FindStringSubmatch(s)
		owner, key, form := m[1], m[2], m[4]
		value := settingOf(p, owner, key, m[3])
		switch {
		case form == "s":
			return shortTime(value)
		case form == "keys":
			return describeKeys(value)
		case form == "commits" && value == "never":
			return "never commits its offsets"
		case form == "commits":
			return "commits its offsets " + value + " it processes the records of a poll"
		case key == "records" && r != nil:
			return strconv.Itoa(len(r.sent(owner)))
		case key == "rate" && settingOf(p, owner, "wait", "false") == "true":
			return "up to " + value
		}
		return value
	})
}

// settingOf returns a setting of a client, a group or a topic with this name, or else of the brokers.
func settingOf(p *plan.Plan, owner, key, def string) string {
	for _, a := range p.Actions {
		if a.StartsClient() && a.Args[0] == owner || configuresGroup(&a) && a.Args[1] == owner {
			return a.Value(key, def)
		}
	}
	for i := range p.Topics {
		if p.Topics[i].Name == owner {
			return cmp.Or(p.Config(&p.Topics[i], key), def)
		}
	}
	return cmp.Or(p.Setting(key), def)
}

// shortTime prints the value of a setting in milliseconds, or one with a unit, as in "45 s" or "1500 ms".
func shortTime(ms string) string {
	if d, err := clock.Parse(ms); err == nil && d%clock.Millisecond == 0 {
		ms = fmt.Sprint(d.Ms())
	}
	if n, err := strconv.Atoi(ms); err == nil && n > 0 && n%1000 == 0 {
		return fmt.Sprintf("%d s", n/1000)
	}
	return ms + " ms"
}

// shortSpan prints a duration as shortTime does.
func shortSpan(d clock.Duration) string { return shortTime(fmt.Sprint(d.Ms())) }

// describeKeys describes the keys of a producer, as in "with 4 keys".
func describeKeys(value string) string {
	if value == "-" {
		return "without keys"
	}
	all, times := strings.Split(value, ","), map[string]int{}
	slices.Sort(all)
	if all[0] == all[len(all)-1] {
		return "with the key " + all[0]
	}
	for _, k := range all {
		if times[k]++; times[k]*2 > len(all) {
			return "mostly with the key " + k
		}
	}
	return "with " + count(len(slices.Compact(all)), "key")
}

// groupTime returns the name and the value of a timeout of a consumer, such as session.timeout.ms. With
// group.protocol=consumer the brokers decide it.
func (r *Run) groupTime(consumer, key, classic, modern string) (name string, value clock.Duration) {
	text := r.setting(consumer, key, classic)
	if !r.classic(consumer) {
		key = "group.consumer." + key
		text = settingOf(&r.Plan, "", key, modern)
	}
	ms, _ := strconv.ParseInt(text, 10, 64) // the plan is valid
	return key, clock.Ms(ms)
}
