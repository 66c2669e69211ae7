package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/client/workload"
	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/cluster/plan"
)

const (
	varietyFile  = "testdata/default-run.txt"
	defaultSeeds = 125 // of simrun run
	varied       = "varied"
)

func TestTheDefaultRunVariesEverythingOrSaysWhyNot(t *testing.T) {
	plans := map[string]int{}
	for seed := uint64(1); seed <= defaultSeeds; seed++ {
		p, err := Draw(seed, Options{Scenario: plan.Core})
		if err != nil {
			t.Fatal(err)
		}
		for name, value := range valuesOf(&p) {
			plans[name+"="+value]++
		}
	}
	isVaried := map[string]bool{}
	for key, n := range plans {
		name, _, _ := strings.Cut(key, "=")
		isVaried[name] = n < defaultSeeds
	}
	listed := readVarietyFile(t)
	for _, name := range slices.Sorted(maps.Keys(isVaried)) {
		switch heading, ok := listed[name]; {
		case !ok:
			t.Errorf("%s is missing from %s (varied: %v)", name, varietyFile, isVaried[name])
		case heading == varied && !isVaried[name]:
			t.Errorf("%s is the same in all default plans; vary it, or give the reason in %s", name, varietyFile)
		case heading != varied && isVaried[name]:
			t.Errorf("%s is varied, but %s says: %s", name, varietyFile, heading)
		}
		delete(listed, name)
	}
	for name := range listed {
		t.Errorf("%s has %s, which is no setting or feature", varietyFile, name)
	}
}

// readVarietyFile returns the heading of each name: "varied", or the reason why it is not.
func readVarietyFile(t *testing.T) map[string]string {
	text, err := os.ReadFile(varietyFile)
	if err != nil {
		t.Fatal(err)
	}
	headings, heading := map[string]string{}, ""
	for line := range strings.Lines(string(text)) {
		switch {
		case strings.HasPrefix(line, "#") || line == "\n":
		case strings.HasPrefix(line, "\t"):
			for _, name := range strings.Fields(line) {
				headings[name] = heading
			}
		default:
			heading = strings.TrimSpace(line)
		}
	}
	return headings
}

// valuesOf returns the values that a plan has for each setting and feature. It takes their names from the engine's tables and
// from the types of a plan, so that a new one appears here by itself.
func valuesOf(p *plan.Plan) map[string]string {
	sets := map[string][]string{}
	add := func(name string, value any) { sets[name] = append(sets[name], fmt.Sprint(value)) }
	addConfigValues(p, add)
	addFieldValues("plan", reflect.ValueOf(*p), add)
	for role := workload.Setup; role <= workload.Zombie; role++ {
		add("role:"+role.String(), hasRole(role)(p))
	}
	for _, f := range catalog.All() {
		if f.Support.Has(catalog.Brokers) {
			add("fault:"+f.Name, slices.ContainsFunc(p.Faults, func(x faults.Fault) bool { return string(x.Action) == f.Name }))
		}
	}
	values := map[string]string{}
	for name, list := range sets {
		slices.Sort(list)
		values[name] = strings.Join(slices.Compact(list), ",")
	}
	return values
}

// addConfigValues adds the configs that have an effect. A topic or group config inherits the values of its broker configs.
func addConfigValues(p *plan.Plan, add func(string, any)) {
	for _, d := range slices.Concat(configs.Brokers(), configs.Own()) {
		if !d.Inert && !configs.Place(d.Name) {
			add(d.Name, cmp.Or(p.Setting(d.Name), d.Default))
		}
	}
	for kind, defs := range map[string][]configs.Def{"topic:": configs.Topics(), "group:": configs.Groups()} {
		for _, d := range defs {
			if configs.IsInert(d.Name) {
				continue
			}
			add(kind+d.Name, d.Default)
			for _, s := range d.Synonyms {
				add(kind+d.Name, cmp.Or(p.Setting(s.Name), d.Default))
			}
			for _, t := range p.Topics {
				add(kind+d.Name, cmp.Or(plan.ConfigValue(t.Configs, d.Name), d.Default))
			}
		}
	}
}

// addFieldValues adds the fields of a plan, and those of its nodes, topics, users and clients.
func addFieldValues(name string, v reflect.Value, add func(string, any)) {
	switch value := v.Interface().(type) {
	case []plan.Setting, faults.Schedule, []plan.Update, []plan.Action, plan.Minority:
		add(name, value)
		return
	case workload.Config:
		for _, f := range value.Fields() {
			add("client:"+f.Name, *f.Value)
		}
		add("client:codec", value.Codec)
		add("client:protocol", value.Protocol)
		add("client:difficult", value.Difficult)
		return
	}
	switch {
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			addFieldValues(name+"."+v.Type().Field(i).Name, v.Field(i), add)
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		if v.Len() == 0 {
			addFieldValues(name, reflect.Zero(v.Type().Elem()), add)
		}
		for i := range v.Len() {
			addFieldValues(name, v.Index(i), add)
		}
	default:
		add(name, v.Interface())
	}
}
