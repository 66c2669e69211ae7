package plan

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"trial/client/workload"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/climate"
	"trial/sim/cluster/where"
)

// EnsemblePrefix begins the name of an engine that is ZooKeeper alone.
const EnsemblePrefix = "zookeeper:"

// IsEnsemble reports whether all nodes are ZooKeeper servers. Such a plan has no topics, its clients have the role znodes,
// and its controller is the leader. e may be nil.
func (e *Engine) IsEnsemble() bool { return e != nil && strings.HasPrefix(e.Name, EnsemblePrefix) }

// EnsembleFiles are the kinds of files of a ZooKeeper server.
var EnsembleFiles = []faults.FileKind{
	{Name: "acceptedEpoch", Ops: []faults.Operation{faults.ToCreate, faults.ToSync, faults.ToRename}},
	{Name: "currentEpoch", Ops: []faults.Operation{faults.ToCreate, faults.ToSync, faults.ToRename}},
	{Name: "zookeeper-snapshot", Ops: []faults.Operation{faults.ToCreate, faults.ToAppend, faults.ToRead}},
	{Name: "zookeeper-log", Ops: []faults.Operation{faults.ToCreate, faults.ToAppend, faults.ToSync, faults.ToTruncate, faults.ToRead}},
}

// ensembleDir has the files of a ZooKeeper server.
const ensembleDir = "version-2/"

// ensembleFileKind returns the kind of a file in ensembleDir.
func ensembleFileKind(base string) string {
	if name := strings.TrimSuffix(base, path.Ext(base)); name == "log" || name == "snapshot" {
		return "zookeeper-" + name
	}
	return base
}

// ensembleConfig is a key of zoo.cfg that a plan can set, with the pattern of its values.
type ensembleConfig struct{ key, values string }

const positive, trueOrFalse = `[1-9]\d{0,4}`, "true|false"

// ensembleConfigs leave the addresses, the files and the guarantees of sessions as they are.
var ensembleConfigs = []ensembleConfig{
	{"tickTime", positive}, {"initLimit", positive}, {"syncLimit", positive}, {"cnxTimeout", positive},
	{"snapCount", positive}, {"commitLogCount", positive}, {"preAllocSize", positive}, {"flushDelay", positive}, {"maxBatchSize", positive},
	{"forceSync", "yes|no"}, {"forceSnapshotSync", trueOrFalse}, {"learner.asyncSending", trueOrFalse}, {"learner.closeSocketAsync", trueOrFalse},
}

func checkEnsembleConfig(s Setting) error {
	switch c := xslices.Find(ensembleConfigs, func(c *ensembleConfig) bool { return c.key == s.Key }); {
	case c == nil:
		keys := xslices.Map(ensembleConfigs, func(c ensembleConfig) string { return c.key })
		return fmt.Errorf("%q is no config that a plan can set for ZooKeeper; known are %s", s.Key, strings.Join(keys, ", "))
	case regexp.MustCompile("^(" + c.values + ")$").MatchString(s.Value):
		return nil
	case c.values == positive:
		return fmt.Errorf("%s=%q: write a number from 1 to 99999", s.Key, s.Value)
	default:
		return fmt.Errorf("%s=%q: write %s", s.Key, s.Value, strings.ReplaceAll(c.values, "|", " or "))
	}
}

// validateEnsemble is Validate for ZooKeeper alone.
func (p *Plan) validateEnsemble() error {
	ofKafka := len(p.Topics) + len(p.Updates) + len(p.Actions) + len(p.Nodes) + len(p.Names) + len(p.Minority.Nodes)
	if ofKafka > 0 || slices.ContainsFunc(p.Clients, func(c Client) bool { return c.Role != workload.ZNodes }) {
		return fmt.Errorf("the engine %s has no brokers: its plans have only clients with the role znodes, and no lines topic, node, "+
			"update, name, minority or do. For Kafka with ZooKeeper, write kafka:3.9.0,zookeeper=3", p.Engine.Name)
	}
	if len(p.Clients) == 0 || len(p.Clients) > MaxClients {
		return fmt.Errorf("the plan needs 1 to %d clients, with lines such as: client c1 znodes keys=2 every.ms=200", MaxClients)
	}
	errs := append(xslices.Map(p.Settings, checkEnsembleConfig), p.validateClients(), climate.Check(&p.Net, &p.Disk), p.validateEngine(),
		faults.CheckAnchors(p.Faults, p.BrokerNames(), p.ClientNames(), nil),
		faults.CheckFiles(p.Faults, xslices.Map(EnsembleFiles, func(k faults.FileKind) string { return k.Name })),
		faults.Check(p.Faults, p.BrokerNames(), p.ClientNames()), p.validateNodes())
	return cmp.Or(errs...)
}

// ensembleEvents are the events of triggers that an ensemble has.
var ensembleEvents = []faults.Happening{"", faults.End, faults.Restart, faults.ControllerElection, faults.IsController}

// ensembleRefuses is EngineRefuses for ZooKeeper alone.
func ensembleRefuses(f *faults.Fault) (why string) {
	ofKafka := func(e faults.Event) bool {
		return !slices.Contains(ensembleEvents, e.What) && strings.TrimSuffix(e.Class, AnswerSuffix) != PeerClass
	}
	switch {
	case needFor(f.Action) != catalog.Nothing:
		return needFor(f.Action).String()
	case f.Timer.Class != "":
		return needFor(where.AtTimer).String()
	case catalog.Of(f.Action).Harm.Has(catalog.Wipes):
		return "ZooKeeper guarantees nothing after a server has lost its volume"
	case f.Class != "" || catalog.Of(f.Action).Harm.Has(catalog.Garbles):
		return "this fault is for Kafka's requests"
	case slices.ContainsFunc(slices.Concat(f.Left, f.Right), func(t faults.Target) bool { return t.Node == faults.Leader || t.Node == faults.Follower }):
		return "an ensemble has no partitions; its leader is the target controller"
	case ofKafka(f.Before) || slices.ContainsFunc(f.Steps, func(s faults.Step) bool { return ofKafka(s.Event) }):
		return "this trigger waits for an event of Kafka"
	}
	return ""
}
