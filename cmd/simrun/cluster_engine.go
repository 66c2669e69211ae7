package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/sim/brokers"
	"trial/sim/cluster/run"
	"trial/sim/service/enginefile"
	"trial/sim/strimzi"
	"trial/try/command"
)

// withZooKeeper returns the name of an engine for plans that have ZooKeeper servers of their own.
func withZooKeeper(name string) string {
	if name == brokers.Own || strings.Contains(name, ",zookeeper") {
		return name
	}
	return name + ",zookeeper"
}

// readClusters reads files of Strimzi, or one of Compose.
func (f *clusterFlags) readClusters(files []strimzi.File) ([]*strimzi.Cluster, error) {
	i := slices.IndexFunc(files, command.IsCompose)
	switch {
	case i < 0:
		return strimzi.LoadAll(files...)
	case len(files) > 1:
		return nil, fmt.Errorf("%s is a Compose file, and must be the only file; docker compose config merges several", files[i].Name)
	case f.engine == "":
		return nil, fmt.Errorf("%s is a Compose file, which runs only on Apache Kafka; add its release, as in --engine kafka:3.9.0", files[i].Name)
	case len(f.update) > 0 || f.zones != clusterZones:
		return nil, fmt.Errorf("%s is a Compose file; --update and --zones need Strimzi files", files[i].Name)
	}
	return command.ComposeClusters(files[i])
}

// setEngine gives a cluster the engine of --engine. The files decide whether that has ZooKeeper.
func (f *clusterFlags) setEngine(c *strimzi.Cluster) error {
	name, about := f.engine, ""
	switch {
	case name == "":
		return nil
	case strings.Contains(name, ",zookeeper"):
		return usagef("--engine: with --cluster, the files determine whether ZooKeeper is used; remove the zookeeper option")
	case c.HasZooKeeper():
		name, about = withZooKeeper(name), "the cluster "+c.Name+" has ZooKeeper: "
	}
	e, err := enginefile.Load(name, os.Stderr)
	if err != nil {
		return usagef("--engine: %s%w", about, err)
	}
	if err := c.SetEngine(e); err != nil {
		return usagef("--engine: %w", err)
	}
	return nil
}

// announce says how long the runs on another engine take.
func (t *clusterTrial) announce() {
	if t.cluster.engine != "" && len(t.questions) > 0 {
		cli.NewScreen(t.errs).Say(0, fmt.Sprintf("%s with %s of %s. With Apache Kafka, each takes one to several CPU minutes. Use --only to run fewer fault scenarios.",
			times(len(t.questions)*t.seeds, "run"), times(len(t.c.Members(t.cluster.zones)), "node"), t.cluster.engine))
	}
}

// engineJSON is what an answer says about another engine.
type engineJSON struct {
	Engine    string   `json:"engine,omitempty"`
	Notes     []string `json:"notes,omitempty"`
	Unchecked []string `json:"unchecked,omitempty"`
	Logs      string   `json:"logs,omitempty"`
}

// keepEngine records the engine, the notes and the unchecked rules of an answer's worst run. It also saves the logs of
// the nodes, unless the verdict is Survives.
func (t *clusterTrial) keepEngine(a *strimzi.Answer, runs []run.Result) {
	r := xslices.Find(runs, func(r *run.Result) bool { return r.Plan.Seed == a.Plan.Seed })
	if r.Plan.Engine == nil {
		return
	}
	e := engineJSON{Engine: r.Plan.Engine.Name, Notes: r.Notes, Unchecked: r.Unchecked}
	if a.Word != strimzi.Survives && r.Logs != nil {
		if dir, err := saveLogs(cmp.Or(t.cluster.output, defaultLogs), r); err != nil {
			e.Notes = append(e.Notes, err.Error())
		} else {
			e.Logs = dir
		}
	}
	t.onEngine[a.Question.Key] = e
}

// sayEngine prints the engine of the verdicts and its limits, or how to get one that runs ZooKeeper.
func (t *clusterTrial) sayEngine() {
	if t.cluster.engine == "" {
		if t.c.HasZooKeeper() {
			t.out.Say(0, "To run Apache Kafka with ZooKeeper itself, add"+namedEngineFlag("kafka:"+cmp.Or(t.c.Version, "3.9.0"))+".")
		}
		return
	}
	var notes []string
	for _, q := range t.questions {
		for _, note := range t.onEngine[q.Key].Notes {
			notes = xslices.AppendNew(notes, note)
		}
	}
	t.out.Say(0, "The verdicts are from "+t.cluster.engine+", under a light load.")
	show(t.out, 0, limitLines(notes, t.onEngine[t.questions[0].Key].Unchecked))
}
