package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// actionVerb is the syntax of an action.
type actionVerb struct {
	name    string
	args    int      // number of names after the verb; -1: any number
	keys    []string // settings that it takes; nil: others are checked with the plan
	needs   []string // settings that it must have
	any     bool     // it takes settings with Kafka's names
	example string
}

var actionVerbs = []actionVerb{
	{name: "create", args: 1, any: true, example: "create orders partitions=4 replicas=3 min.insync.replicas=2"},
	{name: "extend", args: 1, keys: []string{"partitions"}, needs: []string{"partitions"}, example: "extend orders partitions=6"},
	{name: "delete", args: 1, example: "delete orders"},
	{name: "config", args: -1, any: true, example: "config topic orders min.insync.replicas=2, config group billing share.delivery.count.limit=3, config broker n1 ..., or config brokers ..."},
	{name: "elect", args: 2, example: "elect preferred orders-0, or elect unclean orders-0"},
	{name: "reassign", args: 2, example: "reassign orders-0 2:3:4, or reassign orders-0 cancel"},
	{name: "acl", keys: []string{"add", "remove"}, example: `acl add="allow alice read topic orders", or acl remove="..."`},
	{name: "user", keys: []string{"name", "password", "remove"}, example: "user name=alice password=secret, or user remove=alice"},
	{name: "quota", keys: []string{"set", "remove"}, example: `quota set="user alice producer_byte_rate=1000", or quota remove="..."`},
	{name: "producer", args: 1, any: true, example: "producer shop topic=orders rate=10 keys=anna,ben acks=all linger.ms=5"},
	{name: "consumer", args: 1, any: true, needs: []string{"group.id", "topics"}, example: "consumer billing-1 group.id=billing topics=orders auto.offset.reset=earliest time=20ms"},
	{name: ShareVerb, args: 1, any: true, needs: []string{"group.id", "topics"}, example: "share-consumer shipping-1 group.id=shipping topics=orders time=20ms fails=poison on.failure=release"},
	{name: "set", args: 1, keys: []string{"rate", "keys", "time", "fails", "on.failure"}, example: "set shop rate=50, or set billing-1 time=2s"},
	{name: "send", args: 2, keys: []string{"partition", "key", "value", "count"}, example: "send shop orders key=anna value=hello"},
	{name: "begin", args: 1, example: "begin shop"},
	{name: "commit", args: 1, example: "commit shop, or commit billing-1"},
	{name: "abort", args: 1, example: "abort shop"},
	{name: "close", args: 1, example: "close billing-1"},
	{name: "start", args: -1, example: "start n1"},
	{name: "resume", args: -1, example: "resume n1"},
	{name: "kill", args: -1, example: "kill leader of orders-0, or kill n1 for 5s"},
	{name: "power", args: -1, example: "power n1, or power n1 for 5s"},
	{name: "stop", args: -1, example: "stop n1, or stop n1 for 5s"},
	{name: "pause", args: -1, example: "pause n1, or pause n1 for 5s"},
	{name: "cut", args: -1, example: "cut n1 | n2, n3, or cut n1 | rest for 5s"},
	{name: "heal", args: -1, example: "heal n1 | n2, n3, or heal, which ends all faults and starts all nodes"},
}

// Verbs returns the actions that a "do" line can have besides faults.
func Verbs() []string {
	return xslices.Map(actionVerbs, func(v actionVerb) string { return v.name })
}

func verb(name string) *actionVerb {
	return xslices.Find(actionVerbs, func(v *actionVerb) bool { return v.name == name })
}

// check checks the shape of an action.
func (v *actionVerb) check(a *Action) error {
	if v.args >= 0 && len(a.Args) != v.args {
		return fmt.Errorf("%s takes %d names, not %d; write, for example: %s", v.name, v.args, len(a.Args), v.example)
	}
	for _, s := range a.With {
		if !v.any && !slices.Contains(v.keys, s.Key) {
			known := cmp.Or(strings.Join(v.keys, ", "), "no settings")
			return fmt.Errorf("unknown setting %s; %s takes %s", s.Key, v.name, known)
		}
	}
	for _, k := range v.needs {
		if a.Value(k, "") == "" {
			return fmt.Errorf("%s needs %s; write, for example: %s", v.name, k, v.example)
		}
	}
	return nil
}
