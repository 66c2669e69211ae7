package strimzi

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/must"
)

// ruleOfName has the rules by the names in the table. children has the known names below each path of the table.
var ruleOfName, children = indexRules()

func indexRules() (map[string]*rule, map[string][]string) {
	byName, below := map[string]*rule{}, map[string][]string{}
	for i, r := range rules {
		must.Hold((r.effect == assumed) == (r.subject != nil), "the rule for %s has the wrong subject", r.fields[0])
		for _, name := range r.fields {
			must.Hold(byName[name] == nil && (len(name) <= longestPrefix || !strings.HasSuffix(name, "*")), "%s has two rules, or is too long", name)
			byName[name] = &rules[i]
			for k := strings.LastIndexByte(name, '.'); k > 0; k = strings.LastIndexByte(name, '.') {
				if !slices.Contains(below[name[:k]], name[k+1:]) {
					below[name[:k]] = append(below[name[:k]], name[k+1:])
				}
				name = name[:k]
			}
		}
	}
	return byName, below
}

// longestPrefix limits the search for a prefix. Those of the table are shorter.
const longestPrefix = 100

// ruleFor returns the rule for the field with this name in the table, or nil. Rules of the fields above it do not count.
func ruleFor(name string) *rule {
	r := ruleOfName[name]
	for n := min(len(name), longestPrefix); r == nil && n > 0; n-- {
		r = ruleOfName[name[:n]+"*"]
	}
	return r
}

// ruleOfKind returns the rule for a resource that is not simulated.
func ruleOfKind(res *resource) *rule {
	name := otherKind + res.kind
	if res.marked("rebalance-template", true) {
		name += ".template"
	}
	return cmp.Or(ruleOfName[name], &unknownRule)
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// tableName returns the name of a value in the table.
func (v value) tableName() string {
	return cmp.Or(strings.TrimSpace(v.of), "Kafka") + "." + listIndex.ReplaceAllString(v.path, "")
}

// open returns the entries whose names are in used. It reports names that are misspelt; classify handles all others.
func (v value) open(used []string) []field {
	var out []field
	for _, f := range present(v.fields()) {
		if slices.Contains(used, f.name) {
			out = append(out, f)
			continue
		}
		known := slices.Concat(used, children[v.tableName()])
		if near := nearest(f.name, known); near != "" && !slices.Contains(known, f.name) {
			f.key.fail("unknown field %s; did you mean %s?", f.path, near)
		}
	}
	return out
}

// at returns the value at a path of names. Its node is nil if there is none.
func (v value) at(names ...string) value {
	for _, name := range names {
		f, _ := find(v.entries(), name)
		v = f.value
	}
	return v
}

// entries returns the entries that have a value, if v is a mapping.
func (v value) entries() []field {
	if v.node == nil || v.node.Kind != yaml.MappingNode {
		return nil
	}
	return present(v.fields())
}

// elements returns the elements, if v is a list.
func (v value) elements() []value {
	if v.node == nil || v.node.Kind != yaml.SequenceNode {
		return nil
	}
	return v.list()
}

// scalar returns the text of a scalar, else "".
func (v value) scalar() string {
	if v.node == nil {
		return ""
	}
	return v.node.Value
}

// canonical returns a text that is equal for equal values, in any layout and order of keys.
func (v value) canonical() string {
	parts := xslices.Map(v.entries(), func(f field) string { return strconv.Quote(f.name) + ":" + f.canonical() })
	slices.Sort(parts)
	for _, e := range v.elements() {
		parts = append(parts, e.canonical())
	}
	return strconv.Quote(v.scalar()) + "(" + strings.Join(parts, ",") + ")"
}

// annotated returns the value of an annotation with the prefix strimzi.io/.
func (res *resource) annotated(name string) value {
	return res.at("metadata", "annotations", "strimzi.io/"+name)
}

// marked reports whether such an annotation has the value true or false.
func (res *resource) marked(name string, want bool) bool {
	return strings.EqualFold(res.annotated(name).scalar(), strconv.FormatBool(want))
}

// classify looks up every field below v in the table.
func (l *loader) classify(res *resource, v value) {
	for _, e := range v.elements() {
		l.classify(res, e)
	}
	for _, f := range v.entries() {
		name := f.tableName()
		r := ruleFor(name)
		if config, ok := strings.CutPrefix(name, ofConfig); ok && (l.cluster.has(config) || l.dropped(config)) {
			continue
		}
		if children[name] != nil && f.node.Kind != yaml.ScalarNode && ruleOfName[name] == nil {
			l.classify(res, f.value)
			continue
		}
		r = cmp.Or(r, &unknownRule)
		l.note(r, f.of+f.path)
		if r.change != compared && (res.kind == "Kafka" || res.kind == "KafkaNodePool") {
			g := given{path: f.path, text: f.canonical(), rule: r}
			if res.kind == "KafkaNodePool" {
				g.pool = res.name
			}
			l.cluster.given = append(l.cluster.given, g)
		}
	}
}

// note records a part of the files that is not simulated.
func (l *loader) note(r *rule, what string) {
	if r.effect != neutral && r.effect != assumed || l.noted[what] {
		return
	}
	l.noted[what], l.unread = true, append(l.unread, what)
	if r.effect == assumed {
		l.assume(r.subject, what)
	}
}

// assume adds an assumption that comes from the value of a field, or from a missing one.
func (l *loader) assume(s *subject, field string) {
	l.cluster.assumed = append(l.cluster.assumed, assumption{s, field})
}

// ignoredAndNoted returns the list for Cluster.Ignored. An entry of the reader has priority, because it may give a reason.
func (l *loader) ignoredAndNoted() []string {
	listed := map[string]bool{}
	seen := map[string]bool{}
	l.ignored = slices.DeleteFunc(l.ignored, func(what string) bool {
		again := seen[what]
		seen[what] = true
		return again
	})
	for _, what := range l.ignored {
		listed[withoutReason(what)] = true
	}
	return append(slices.DeleteFunc(l.unread, func(what string) bool { return listed[what] }), l.ignored...)
}

func withoutReason(what string) string {
	what, _, _ = strings.Cut(what, " (")
	return what
}

// Neutral returns the entries of Ignored that cannot change a verdict. The others are in Assumptions.
func (c *Cluster) Neutral() []string {
	isAssumed := map[string]bool{}
	for _, a := range c.assumed {
		isAssumed[a.field] = true
	}
	return slices.DeleteFunc(slices.Clone(c.Ignored), func(what string) bool { return isAssumed[withoutReason(what)] })
}
