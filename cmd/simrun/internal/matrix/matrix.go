// Package matrix shows what combinations of Kafka's settings do under each kind of fault: whether a cluster
// stays safe, blocks, or loses acknowledged records. Each cell of the table has its own simulated runs.
//
// # Invariants
//
//   - a cell depends only on its settings, its fault and the seeds
//   - names and values of settings are Kafka's
//
// Not here: the faults and the verdict on a run (sim/strimzi), parallel runs and text output (cmd/simrun).
package matrix

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/client/workload"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/strimzi"
)

// Setting is one dimension of the table.
type Setting struct {
	Name   string   // Kafka's name, or storage
	Values []string // all values that the table can show; the first one is used if the setting does not vary
}

// Settings are the dimensions of the table. Those of a topic come first.
var Settings = []Setting{
	{"acks", []string{"all", "1", "0"}},
	{replicas, []string{"3", "2", "1"}},
	{minISR, []string{"1", "2", "3"}},
	{"unclean.leader.election.enable", []string{"false", "true"}},
	{"log.flush.interval.messages", []string{never, "1"}},
	{"storage", []string{plan.Persistent, plan.Ephemeral}},
	{elr, []string{"1", "0"}},
}

// ofTopic is the number of Settings that every text names.
const ofTopic = 3

const (
	replicas = "default.replication.factor"
	minISR   = "min.insync.replicas"
	elr      = "eligible.leader.replicas.version" // a feature of the cluster, not a config
	never    = "9223372036854775807"              // Kafka's default: the operating system decides when to write
)

// Row is a combination of settings: name -> value. Other broker and topic configs are allowed, too.
type Row []plan.Setting

// Default returns the row with the first value of each setting.
func Default() Row {
	return xslices.Map(Settings, func(s Setting) plan.Setting { return plan.Setting{Key: s.Name, Value: s.Values[0]} })
}

// Get returns the value of a setting, or "" if the row does not have it.
func (r Row) Get(name string) string { return plan.ConfigValue(r, name) }

// String lists the settings, without those that have Kafka's defaults and seldom matter.
func (r Row) String() string {
	var list []string
	for _, s := range r {
		i := slices.IndexFunc(Settings, func(x Setting) bool { return x.Name == s.Key })
		if i < ofTopic || s.Value != Settings[i].Values[0] {
			list = append(list, s.Key+"="+s.Value)
		}
	}
	return strings.Join(list, " ")
}

// Rows returns all combinations of the settings that vary. given has fixed values, and configs of other names.
// Combinations with more min.insync.replicas than replicas are left out, unless there are no others.
func Rows(vary []string, given []plan.Setting) ([]Row, error) {
	rows := []Row{nil}
	for _, s := range Settings {
		values := s.Values[:1]
		if i := slices.IndexFunc(given, func(g plan.Setting) bool { return g.Key == s.Name }); i >= 0 {
			values = []string{given[i].Value}
		} else if slices.Contains(vary, s.Name) {
			values = s.Values
		}
		var next []Row
		for _, r := range rows {
			for _, v := range values {
				next = append(next, append(slices.Clone(r), plan.Setting{Key: s.Name, Value: v}))
			}
		}
		rows = next
	}
	possible := slices.DeleteFunc(slices.Clone(rows), func(r Row) bool { return number(r.Get(minISR)) > number(r.Get(replicas)) })
	if len(possible) > 0 {
		rows = possible
	}
	for i := range rows {
		for _, g := range given {
			if !slices.ContainsFunc(Settings, func(s Setting) bool { return s.Name == g.Key }) {
				rows[i] = append(rows[i], g)
			}
		}
		if err := rows[i].check(); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

func number(s string) int {
	n, _ := strconv.Atoi(s) // check reports wrong values
	return n
}

// brokers is the number of nodes of each simulated cluster.
const brokers = 3

func (r Row) check() error {
	if v := r.Get("acks"); !slices.Contains(Settings[0].Values, v) {
		return fmt.Errorf("acks=%s: must be 0, 1 or all", v)
	}
	if v := r.Get("storage"); v != plan.Persistent && v != plan.Ephemeral {
		return fmt.Errorf("storage=%s: must be %s or %s", v, plan.Persistent, plan.Ephemeral)
	}
	if v := r.Get(elr); v != "0" && v != "1" {
		return fmt.Errorf("%s=%s: must be 1 (on) or 0 (off)", elr, v)
	}
	if n := number(r.Get(replicas)); n < 1 || n > brokers {
		return fmt.Errorf("%s=%s: must be 1 to %d, the number of brokers", replicas, r.Get(replicas), brokers)
	}
	if number(r.Get(minISR)) < 1 {
		return fmt.Errorf("%s=%s: must be at least 1", minISR, r.Get(minISR))
	}
	_, err := r.configured()
	return err
}

// cluster returns the cluster of a row: three brokers, three controllers on machines of their own, and one topic.
func (r Row) cluster() *strimzi.Cluster {
	c := &strimzi.Cluster{Name: "matrix", ELR: r.Get(elr) != "0", HasTopics: true}
	c.Pools = []strimzi.Pool{
		{Name: "broker", Roles: plan.BrokerOnly, Storage: []string{r.Get("storage")}, IDs: []int32{0, 1, 2}},
		{Name: "controller", Roles: plan.ControllerOnly, Storage: []string{plan.Persistent}, IDs: []int32{3, 4, 5}},
	}
	p, _ := r.configured() // check has reported wrong values
	c.Settings, c.Topics = p.Settings, p.Topics
	return c
}

// configured returns a plan with the topic and the configs of the row.
func (r Row) configured() (plan.Plan, error) {
	p, err := scenario.Draw(1, scenario.Options{NoClients: true}) // Override needs a valid plan
	if err != nil {
		return p, err
	}
	p.Settings, p.Topics = nil, []plan.Topic{{Name: "t", Partitions: 3, Replicas: int32(number(r.Get(replicas)))}}
	configs := xslices.Filter(r, func(s plan.Setting) bool {
		return s.Key != "acks" && s.Key != "storage" && s.Key != replicas && s.Key != elr && s.Value != never
	})
	return p, scenario.Override(&p, scenario.Options{Set: configs})
}

// Plan returns the plan of a cell for a seed.
func Plan(r Row, f *Fault, seed uint64) (plan.Plan, error) {
	p, err := r.cluster().Plan(f.question, seed, 1)
	if err != nil {
		return p, err
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Producer && r.Get("acks") != "all" {
			c.Acks, c.Idempotent = number(r.Get("acks")), 0 // an idempotent producer needs acks=all
		}
	}
	return p, p.Validate()
}
