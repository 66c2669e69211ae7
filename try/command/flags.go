package command

import (
	"cmp"
	"os"

	"github.com/spf13/pflag"

	"trial/internal/input"
	"trial/try/internal/spec"
)

// trialFlags describe the trial of a command, or change that of a file.
type trialFlags struct {
	spec.Flags
	names []string // of these flags
}

func (o *trialFlags) flags(f *pflag.FlagSet) {
	f.StringSliceVar(&o.In, "in", nil, "the `topic` that the service reads; Trial sends records to it (optional if it has only one)")
	f.StringVar(&o.Out, "out", "", "the `topic` that the service writes (optional if it has only one)")
	f.StringVar(&o.Calls, "calls", "", "in place of --out: the effects are HTTP calls to $ENDPOINT_URL whose `path` begins with this")
	f.StringArrayVar(&o.Responses, "response", nil, "`PATH=TEXT`, the status and the body with which $ENDPOINT_URL responds at the paths that begin with PATH, as in '/stock=200 true'")
	f.StringVar(&o.Lines, "lines", "", "in place of --out: the effects are the lines of output that match this `regexp`")
	f.StringSliceVar(&o.Promises, "promise", nil, "`names` of what must hold: at-least-once (the default), once, at-most-once, in-order-by-key, same-result, no-crash-loop, no-endless-rebalancing; no-crash-loop=false allows crash loops")
	f.StringSliceVar(&o.Unless, "unless", nil, "`kinds` or families of faults under which the promises about effects need not hold, such as crashes")
	f.DurationVar(&o.Within, "within", 0, "also promise that each record has its effect within this `time` after the faults")
	f.StringVar(&o.By, "by", "", "the `id` of a record: key (the default), value, 'header NAME' or 'field PATH'")
	f.StringVar(&o.As, "as", "", "where an effect has the `id`, written as for --by (default: anywhere)")
	f.StringVar(&o.DeadLetter, "dead-letter", "", "a `topic` in which a record may end instead")
	f.StringVar(&o.Key, "key", "", "`template` of the keys, with {{id}}, {{n}}, {{n:08}}, {{uuid}}, {{hex:32}}, {{random}}, {{time}} or {{ms}}")
	f.StringVar(&o.Value, "value", "", "`template` of the values (default: JSON with id, key, n and amount)")
	f.StringVar(&o.Load, "load", "", "a JSON Lines `FILE` with the records")
	f.StringVar(&o.Schema, "schema", "", "encode or generate the values with the schema in this `FILE`: .avsc, .proto or .json")
	f.Float64Var(&o.Rate, "rate", 10, "records in a second")
	f.IntVar(&o.Replicas, "replicas", 2, "number of replicas of the service")
	f.IntVar(&o.Port, "port", 0, "the `port` at which the service listens; a load command reaches it at localhost")
	f.IntVar(&o.Partitions, "partitions", 4, "number of partitions of the topics")
	f.StringSliceVar(&o.Topics, "topic", nil, "a further `topic` that must exist")
	f.StringArrayVar(&o.GroupConfigs, "group-config", nil, "`GROUP:NAME=VALUE`, a config that the brokers store for a group, as in billing:share.delivery.count.limit=3")
	f.StringArrayVarP(&o.Env, "env", "e", nil, "`NAME=VALUE` for the service, or NAME for the value in your environment; it may have placeholders such as {{brokers}}")
	f.StringArrayVar(&o.Volumes, "volume", nil, "a `directory` whose files survive a restart")
	f.StringSliceVar(&o.Code, "code", nil, "the `folders` or packages with your own code, if Trial guesses wrong; !NAME leaves one out, and off watches no code")
	f.StringVar(&o.Previous, "previous", "", "the previous release of the service: its `command`, its variables as in RELEASE=1, or both")
	f.BoolVar(&o.Registry, "schema-registry", false, "run a schema registry, at $SCHEMA_REGISTRY_URL and localhost:8081; --schema implies it, and =false sends its records without the framing of a registry")
	f.StringVar(&o.LoadCommand, "load-command", "", "your own `command` as the load, such as a smoke test; Trial repeats it on machines without faults")
	f.VisitAll(func(f *pflag.Flag) { o.names = append(o.names, f.Name) })
}

// given returns the name of one of these flags that was given, or "".
func (o *trialFlags) given(f *pflag.FlagSet) string { return firstGiven(f, o.names...) }

// apply changes a trial by the flags that were given.
func (o *trialFlags) apply(f *pflag.FlagSet, trial *spec.Spec) error {
	switch {
	case o.Replicas < 1 || o.Partitions < 1 || o.Partitions > 1000 || o.Rate <= 0:
		return input.Errorf("--replicas and --rate must be above 0, and --partitions from 1 to 1000")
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
