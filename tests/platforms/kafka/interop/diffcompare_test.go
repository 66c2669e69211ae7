package interop

import (
	"encoding/base64"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
)

// difference is one difference between two responses.
type difference struct {
	api          string
	version      int16
	path         string // field names, without positions in lists
	kafka, trial string
	step         *step
	anyOrder     bool // a server-side assignor may order the members differently, because the two sides have generated different member ids
}

// pairs maps ids of one side to the corresponding ids of the other side.
type pairs struct {
	byKafka, byTrial map[string]string
	order            [][2]string
}

func (p *pairs) same(kafka, trial string) bool {
	if slices.Contains(fixed, kafka) || slices.Contains(fixed, trial) {
		return kafka == trial
	}
	t, ok := p.byKafka[kafka]
	k, ok2 := p.byTrial[trial]
	if !ok && !ok2 {
		p.byKafka[kafka], p.byTrial[trial] = trial, kafka
		p.order = append(p.order, [2]string{kafka, trial})
		if k, err := hex.DecodeString(kafka); err == nil && len(k) == 16 { // error messages contain topic ids in base64
			t, _ := hex.DecodeString(trial)
			p.order = append(p.order, [2]string{base64.RawURLEncoding.EncodeToString(k), base64.RawURLEncoding.EncodeToString(t)})
		}
		return true
	}
	return ok && ok2 && t == trial && k == kafka
}

// text replaces the ids in a string from Kafka by the corresponding ids of Trial.
func (p *pairs) text(s string) string {
	for _, pair := range p.order {
		if len(pair[0]) > 5 {
			s = strings.ReplaceAll(s, pair[0], pair[1])
		}
	}
	return s
}

// madeID matches an id in Kafka's format. An error message can contain the id that Kafka generated
// for a rejected member.
var madeID = regexp.MustCompile(`\b[0-9A-Za-z_-]{22}\b`)

func unpaired(s string) string { return madeID.ReplaceAllString(s, "ID") }

// compare reports the differences between two trees.
func (p *pairs) compare(kafka, trial node, path string, report func(path, kafka, trial string)) {
	switch {
	case (kafka.emptied || trial.emptied) && len(kafka.kids) == 0 && len(trial.kids) == 0: // kmsg decodes some empty lists as null
	case kafka.list && trial.list:
		if len(kafka.kids) != len(trial.kids) {
			report(path, kafka.String(), trial.String())
			return
		}
		for i := range kafka.kids {
			p.compare(kafka.kids[i], trial.kids[i], path, report)
		}
	case len(kafka.kids) != len(trial.kids):
		report(path, kafka.String(), trial.String())
	case len(kafka.kids) > 0:
		for i := range kafka.kids {
			p.compare(kafka.kids[i], trial.kids[i], path+"."+kafka.kids[i].name, report)
		}
	case kafka.id:
		if !p.same(kafka.value, trial.value) {
			report(path, kafka.value, trial.value)
		}
	case kafka.list != trial.list || kafka.value != trial.value && unpaired(p.text(kafka.value)) != unpaired(trial.value):
		report(path, kafka.String(), trial.String())
	}
}

func (n node) String() string {
	if !n.list && n.kids == nil {
		return n.value
	}
	var parts []string
	for _, k := range n.kids {
		s := k.String()
		if k.name != "" {
			s = k.name + ":" + s
		}
		parts = append(parts, s)
	}
	if n.list {
		return "[" + strings.Join(parts, " ") + "]"
	}
	return "{" + strings.Join(parts, " ") + "}"
}
