package command

import (
	"cmp"
	"os"

	"github.com/spf13/pflag"

	"trial/internal/file/input"
	"trial/sim/service/spec"
)

// trialFlags describe the trial of a command, or change that of a file.
type trialFlags struct {
	spec.Flags
	names []string // of these flags
}

func (o *trialFlags) flags(f *pflag.FlagSet) {
	f.StringSliceVar(&o.In, "in", nil, "input `topic`, to which Trial produces test records (optional if the service reads only one)")
	f.StringVar(&o.Out, "out", "", "output `topic` (optional if the service writes only one)")
	f.StringVar(&o.Calls, "calls", "", "check HTTP calls instead of an output topic: those to Trial's mock API ($ENDPOINT_URL) with this `path` prefix")
	f.StringArrayVar(&o.Responses, "response", nil, "status and body that the mock API ($ENDPOINT_URL) returns for a path prefix, written `PATH=TEXT`, as in '/stock=200 true'")
	f.StringVar(&o.Lines, "lines", "", "check printed lines instead of an output topic: those that match this `regexp`")
	f.StringSliceVar(&o.Promises, "promise", nil, "`guarantees` to check: at-least-once (the default), once (exactly once), at-most-once, in-order-by-key, same-result, no-crash-loop, no-endless-rebalancing; no-crash-loop=false allows crash loops")
	f.StringSliceVar(&o.Unless, "unless", nil, "don't check the output guarantees under these fault `kinds` or scenario families, such as crashes")
	f.DurationVar(&o.Within, "within", 0, "wait this `time` after the faults end for each record's output, and fail if it comes later")
	f.StringVar(&o.By, "by", "", "which `part` of an input record is its id: key (the default), value, 'header NAME' or 'field PATH'")
	f.StringVar(&o.As, "as", "", "which `part` of an output contains the input's id; same syntax as --by (default: anywhere)")
	f.StringVar(&o.DeadLetter, "dead-letter", "", "dead-letter `topic`; a record that ends up there counts as processed")
	f.StringVar(&o.Key, "key", "", "`template` for record keys; it can use {{id}}, {{n}}, {{n:08}}, {{uuid}}, {{hex:32}}, {{random}}, {{time}} or {{ms}}")
	f.StringVar(&o.Value, "value", "", "`template` for record values (default: JSON with id, key, n and amount)")
	f.StringVar(&o.Load, "load", "", "read the input records from this JSON Lines `FILE`")
	f.StringVar(&o.Schema, "schema", "", "encode or generate the values with the schema in this `FILE`: .avsc, .proto or .json")
	f.Float64Var(&o.Rate, "rate", 10, "input records per second")
	f.IntVar(&o.Replicas, "replicas", 2, "number of service instances")
	f.IntVar(&o.Port, "port", 0, "`port` on which the service listens; --load-command reaches it at localhost")
	f.IntVar(&o.Partitions, "partitions", 4, "number of partitions per topic")
	f.StringSliceVar(&o.Topics, "topic", nil, "an additional `topic` to create")
	f.StringArrayVar(&o.GroupConfigs, "group-config", nil, "set a broker-side group config, written `GROUP:NAME=VALUE`, as in billing:share.delivery.count.limit=3")
	f.StringArrayVarP(&o.Env, "env", "e", nil, "set an environment variable for the service: `NAME=VALUE`, or NAME to pass on your own value. Values can use placeholders such as {{brokers}}")
	f.StringArrayVar(&o.Volumes, "volume", nil, "a `directory` whose files survive a restart")
	f.StringSliceVar(&o.Code, "code", nil, "`folders` or packages to instrument as your own code, if Trial guesses wrong; !NAME excludes one, and off disables instrumentation")
	f.StringVar(&o.Previous, "previous", "", "test rolling upgrades from a previous release, given as its `command`, its environment (as in RELEASE=1), or both")
	f.BoolVar(&o.Registry, "schema-registry", false, "run a schema registry, at $SCHEMA_REGISTRY_URL and localhost:8081; --schema implies it, and =false then sends records without the registry's wire format")
	f.StringVar(&o.LoadCommand, "load-command", "", "generate the workload with your own `command`, such as a smoke test; Trial runs it repeatedly, on machines that get no faults")
	f.VisitAll(func(f *pflag.Flag) { o.names = append(o.names, f.Name) })
}

// given returns the name of one of these flags that was given, or "".
func (o *trialFlags) given(f *pflag.FlagSet) string { return firstGiven(f, o.names...) }

// apply changes a trial by the flags that were given.
func (o *trialFlags) apply(f *pflag.FlagSet, trial *spec.Spec) error {
	switch {
	case o.Replicas < 1 || o.Partitions < 1 || o.Partitions > 1000 || o.Rate <= 0:
		return input.Errorf("--replicas and --rate must be above 0, and --partitions from 1 to 1000")
	case f.Changed("within") && o.Within == 0:
		return input.Errorf("--within needs a time above 0, such as 2m")
	case o.Port < 0 || o.Port > 65535:
		return input.Errorf("--port must be from 1 to 65535")
	}
	given := o.Flags
	for name, reset := range map[string]func(){
		"replicas": func() { given.Replicas = 0 }, "partitions": func() { given.Partitions = 0 }, "rate": func() { given.Rate = 0 },
	} {
		if !f.Changed(name) { // the default must not replace the value of a file
			reset()
		}
	}
	given.Plain = f.Changed("schema-registry") && !o.Registry
	if f.Changed("load-command") {
		given.LoadCommand = cmp.Or(given.LoadCommand, " ") // an empty one is an error
	}
	return given.Apply(trial)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
