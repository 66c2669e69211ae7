package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/spec"
	"trial/internal/xslices"
	"trial/sim/promise"
)

// oneLine has the flags that describe a trial of one service without a file.
type oneLine struct {
	in, promises, env, volumes, topics []string
	groupConfigs, unless               []string
	out, calls, lines, deadLetter      string
	by, as                             string
	load                               spec.Load
	loadCommand                        string
	replicas, partitions, port         int
	within                             time.Duration
	registry                           bool

	names []string // of these flags
}

func (o *oneLine) flags(f *pflag.FlagSet) {
	f.StringSliceVar(&o.in, "in", nil, "the `topic` that the service reads; Trial sends records to it (default: the only one)")
	f.StringVar(&o.out, "out", "", "the `topic` that the service writes (default: the only one)")
	f.StringVar(&o.calls, "calls", "", "in place of --out: the effects are HTTP calls to $ENDPOINT_URL whose `path` begins with this")
	f.StringVar(&o.lines, "lines", "", "in place of --out: the effects are the lines of output that match this `regexp`")
	f.StringSliceVar(&o.promises, "promise", nil, "`names`: at-least-once (the default), once, at-most-once, in-order-by-key, same-result, no-crash-loop, no-endless-rebalancing")
	f.StringSliceVar(&o.unless, "unless", nil, "`kinds` or families of faults under which the promises about effects need not hold, such as crashes")
	f.DurationVar(&o.within, "within", 0, "also promise that each record has its effect within this `time` after the faults")
	f.StringVar(&o.by, "by", "", "the `id` of a record: key (the default), value, 'header NAME' or 'field PATH'")
	f.StringVar(&o.as, "as", "", "where an effect has the `id`, in the same words (default: anywhere)")
	f.StringVar(&o.deadLetter, "dead-letter", "", "a `topic` in which a record may end instead")
	f.StringVar(&o.load.Key, "key", "", "`template` of the keys, with {{id}}, {{n}}, {{uuid}}, {{random}}, {{time}} or {{ms}}")
	f.StringVar(&o.load.Value, "value", "", "`template` of the values (default: JSON with id, key, n and amount)")
	f.StringVar(&o.load.File, "load", "", "a JSON Lines `FILE` with the records")
	f.StringVar(&o.load.ValueFormat.File, "schema", "", "encode or generate the values with the schema in this `FILE`: .avsc, .proto or .json")
	f.Float64Var(&o.load.Rate, "rate", 10, "records in a second")
	f.IntVar(&o.replicas, "replicas", 2, "number of replicas of the service")
	f.IntVar(&o.port, "port", 0, "the `port` at which the service listens; a load command reaches it at localhost")
	f.IntVar(&o.partitions, "partitions", 4, "number of partitions of the topics")
	f.StringSliceVar(&o.topics, "topic", nil, "a further `topic` that must exist")
	f.StringArrayVar(&o.groupConfigs, "group-config", nil, "`GROUP:NAME=VALUE`, a config that the brokers store for a group, as in billing:share.delivery.count.limit=3")
	f.StringArrayVarP(&o.env, "env", "e", nil, "`NAME=VALUE` for the service, or NAME for the value in your environment; it may have placeholders such as {{brokers}}")
	f.StringArrayVar(&o.volumes, "volume", nil, "a `directory` whose files survive a restart")
	f.BoolVar(&o.registry, "schema-registry", false, "run a schema registry, at $SCHEMA_REGISTRY_URL and localhost:8081")
	f.VisitAll(func(f *pflag.Flag) { o.names = append(o.names, f.Name) })
}

// given returns the name of one of these flags that was given, or "".
func (o *oneLine) given(f *pflag.FlagSet) string { return firstGiven(f, o.names...) }

func (o *oneLine) spec(args []string) (s *spec.Spec, err error) {
	if o.replicas < 1 || o.partitions < 1 || o.partitions > 1000 || o.load.Rate <= 0 {
		return nil, usagef("--replicas and --rate must be above 0, and --partitions from 1 to 1000")
	}
	if o.port < 0 || o.port > 65535 {
		return nil, usagef("--port must be from 1 to 65535")
	}
	for _, dir := range o.volumes {
		if strings.Contains(dir[len(filepath.VolumeName(dir)):], ":") {
			return nil, usagef("--volume %s: programs see your files at their own paths, so name only the directory, as in --volume data", dir)
		}
	}
	service := &spec.Service{Place: "the command", Name: "app", Command: args, Replicas: o.replicas, Volumes: o.volumes, Port: o.port}
	if len(args) == 1 && strings.Contains(args[0], " ") && !exists(args[0]) {
		if service.Command, err = spec.SplitCommand(args[0]); err != nil {
			return nil, usagef("%v", err)
		}
	}
	s = &spec.Spec{Services: []*spec.Service{service}, Registry: o.registry}
	for _, v := range o.env {
		switch value, set := os.LookupEnv(v); {
		case strings.Contains(v, "="):
			service.Env = append(service.Env, v)
		case set:
			service.Env = append(service.Env, v+"="+value)
		default:
			s.Notes = append(s.Notes, "--env "+v+": your environment does not have this variable, so the service does not get it")
		}
	}
	for _, name := range slices.Concat(o.in, o.topics, []string{o.out, o.deadLetter}) {
		if name != "" && !slices.ContainsFunc(s.Topics, func(t spec.Topic) bool { return t.Name == name }) {
			s.Topics = append(s.Topics, spec.Topic{Place: "a topic", Name: name, Partitions: o.partitions})
		}
	}
	for _, topic := range o.in {
		load := o.load
		load.Place, load.Topic = "the load", topic
		s.Loads = append(s.Loads, &load)
	}
	if s.Groups, err = o.parseGroups(); err != nil {
		return nil, err
	}
	if s.Dir, err = os.Getwd(); err == nil {
		s.Promises, err = o.parsePromises()
	}
	return s, err
}

// groupConfig matches a value of --group-config. The name of a group may have colons, and so may a value.
var groupConfig = regexp.MustCompile(`^(.+?):([a-z][a-z.]*)=(.*)$`)

func (o *oneLine) parseGroups() (groups []spec.Group, err error) {
	for _, text := range o.groupConfigs {
		m := groupConfig.FindStringSubmatch(text)
		if m == nil {
			return nil, usagef("--group-config %q: write the group, a colon and the config, as in billing:share.delivery.count.limit=3", text)
		}
		fresh := spec.Group{Place: "--group-config", Name: m[1], Configs: map[string]string{}}
		xslices.FindOrAdd(&groups, fresh, func(g *spec.Group) bool { return g.Name == m[1] }).Configs[m[2]] = m[3]
	}
	return groups, nil
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func (o *oneLine) parsePromises() (all []*spec.Promise, err error) {
	like := spec.Promise{Place: "--promise", Topic: o.out, DeadLetter: o.deadLetter, Within: o.within, Unless: o.unless}
	if o.calls != "" {
		like.Calls = &o.calls
	}
	if o.lines != "" {
		if like.Lines, err = regexp.Compile(o.lines); err != nil {
			return nil, usagef("--lines: %v", err)
		}
	}
	for flag, to := range map[*string]*spec.Selector{&o.by: &like.By, &o.as: &like.As} {
		if *flag != "" {
			if *to, err = spec.ParseSelector(*flag); err != nil {
				return nil, usagef("--by and --as: %v", err)
			}
		}
	}
	var kinds []promise.Kind
	for _, name := range o.promises {
		kind, err := spec.ParseKind(name)
		if err != nil {
			return nil, usagef("--promise: %v", err)
		}
		kinds = append(kinds, kind)
	}
	namesEffects := o.out+o.calls+o.lines != "" // only a load command can do without, and then the default is same-result
	if namesEffects && !slices.ContainsFunc(kinds, spec.HasEffects) && !slices.Contains(kinds, spec.SameResult) {
		kinds = slices.Insert(kinds, 0, promise.AtLeastOnce)
	}
	if o.within != 0 && !slices.Contains(kinds, promise.Within) {
		kinds = append(kinds, promise.Within)
	}
	sources := o.in
	if len(sources) == 0 { // the load is a command
		sources = []string{spec.Requests}
	}
	for _, kind := range kinds {
		for i, from := range sources {
			if p := like; i == 0 || spec.HasEffects(kind) {
				p.Kind, p.From = kind, from
				all = append(all, &p)
			}
		}
	}
	return all, nil
}
