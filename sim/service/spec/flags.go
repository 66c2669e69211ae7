package spec

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/phrase"
)

// Flags are the values of a command line that describe a trial. They complete the spec of a command, and change that of a file. A
// zero value changes nothing.
type Flags struct {
	// Of the loads.
	In                                    []string
	Key, Value, Load, Schema, LoadCommand string
	Rate                                  float64
	// Of the promises.
	Promises, Unless                      []string
	Out, Calls, Lines, DeadLetter, By, As string
	Within                                time.Duration
	// Of the services on trial.
	Replicas, Port int
	Env, Volumes   []string
	Code           []string
	Previous       string
	// Of the endpoint.
	Responses []string
	// Of the cluster.
	Topics, GroupConfigs []string
	Partitions           int
	Registry, Plain      bool
}

// OfCommand returns the spec of one service. A single argument may be a whole command line.
func OfCommand(args []string) (s *Spec, err error) {
	v := &Service{Place: "the command", Name: "app", Command: args}
	if len(args) == 1 {
		v.Command, err = commandOf(args[0], strings.Contains(args[0], " "))
	}
	if err != nil {
		return nil, input.Wrong(err)
	}
	s = &Spec{Services: []*Service{v}}
	s.Dir, err = os.Getwd()
	return s, err
}

// commandOf splits a line if it may be one, and if no file has this name.
func commandOf(text string, mayBeLine bool) ([]string, error) {
	_, err := os.Stat(text)
	if err == nil || !mayBeLine {
		return []string{text}, nil
	}
	return SplitCommand(text)
}

// Apply changes a spec that is not complete yet. A flag that the spec cannot honour is an error with its name.
func (f *Flags) Apply(s *Spec) error {
	for _, step := range []func(*Spec) error{f.changeServices, f.changeCluster, f.changeEndpoint, f.chooseLoads, f.changeLoads, f.changePromises} {
		err := step(s)
		if err != nil {
			return err
		}
	}
	return nil
}

// isOfFile reports whether a spec that is not complete yet was read from a file.
func (s *Spec) isOfFile() bool { return s.variables != nil }

// firstSet returns the first flag that has a value, or "". The arguments are names and values in turn.
func firstSet(pairs ...string) Place {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			return Place(pair[0])
		}
	}
	return ""
}

// flagged returns the services to which flags apply.
func (s *Spec) flagged() []*Service {
	return xslices.Filter(s.Services, func(v *Service) bool {
		return !v.isServer() && !s.isJob(v) && (v.Composed != nil || v.Replicas > 1 || len(s.Awaited(v)) == 0)
	})
}

func (f *Flags) changeServices(s *Spec) error {
	own := s.flagged()
	names := phrase.List(xslices.Map(own, func(v *Service) string { return v.Name }), "and")
	for _, x := range []struct {
		flag          Place
		given, forOne bool
	}{{"--replicas", f.Replicas != 0, false}, {"--env", f.Env != nil, false}, {"--port", f.Port != 0, true}, {"--volume", f.Volumes != nil, true},
		{"--previous", f.Previous != "", true}, {"--code", f.Code != nil, false}} {
		if x.given && len(own) == 0 {
			return x.flag.Errorf("the file has only dependencies and jobs; set the value in the file, on the service that you mean")
		} else if x.given && x.forOne && len(own) > 1 {
			return x.flag.Errorf("%s are under test; set the value in the file, on the service that you mean", names)
		}
	}
	for _, dir := range f.Volumes {
		if strings.Contains(dir[len(filepath.VolumeName(dir)):], ":") {
			return Place("--volume " + dir).Errorf("programs see your files at their own paths, so name only the directory, as in --volume data")
		}
	}
	if err := checkCode(f.Code); err != nil {
		return Place("--code").Errorf("%v", err)
	}
	var env []string
	for _, x := range f.Env {
		switch value, set := os.LookupEnv(x); {
		case strings.Contains(x, "="):
			env = append(env, x)
		case set:
			env = append(env, x+"="+value)
		default:
			s.Notes = append(s.Notes, "--env "+x+": your environment does not have this variable, so the service does not get it")
		}
	}
	for _, v := range own {
		v.Env = slices.DeleteFunc(v.Env, func(old string) bool {
			name, _, _ := strings.Cut(old, "=")
			return slices.ContainsFunc(env, func(x string) bool { return strings.HasPrefix(x, name+"=") })
		})
		v.Env, v.templates, v.Volumes = append(v.Env, env...), append(v.templates, env...), append(v.Volumes, f.Volumes...)
		v.Replicas, v.Port, v.GuessedPort = cmp.Or(f.Replicas, v.Replicas), cmp.Or(f.Port, v.Port), v.GuessedPort && f.Port == 0
		if f.Code != nil {
			v.Code = f.Code
		}
	}
	if f.Previous != "" {
		return own[0].setPrevious(f.Previous)
	}
	return nil
}

// groupConfig matches a value of --group-config. The name of a group may have colons, and so may a value.
var groupConfig = regexp.MustCompile(`^(.+?):([a-z][a-z.]*)=(.*)$`)

func (f *Flags) changeCluster(s *Spec) error {
	s.Registry, s.partitions = s.Registry || f.Registry, f.Partitions
	s.Plain = f.Plain || s.Plain && !f.Registry
	for _, name := range slices.Concat(f.In, f.Topics, []string{f.Out, f.DeadLetter}) {
		if name != "" {
			xslices.FindOrAdd(&s.Topics, Topic{Place: "a topic", Name: name}, func(t *Topic) bool { return t.Name == name })
		}
	}
	for i := range s.Topics {
		s.Topics[i].Partitions = cmp.Or(f.Partitions, s.Topics[i].Partitions)
	}
	for _, text := range f.GroupConfigs {
		m := groupConfig.FindStringSubmatch(text)
		if m == nil {
			return input.Errorf("--group-config %q: write the group, a colon and the config, as in billing:share.delivery.count.limit=3", text)
		}
		g := xslices.FindOrAdd(&s.Groups, Group{Place: "--group-config", Name: m[1]}, func(g *Group) bool { return g.Name == m[1] })
		g.Configs = types.Mapping{m[2]: m[3]}.Merge(g.Configs)
	}
	return nil
}

// chooseLoads lets --load-command or --in replace the loads. A topic keeps the load that the file has for it. If the file has one
// load for a topic, other topics get its records, and its promises.
func (f *Flags) chooseLoads(s *Spec) error {
	if f.LoadCommand != "" {
		return f.setLoadCommand(s)
	} else if len(f.In) == 0 {
		return nil
	}
	old, like := s.Loads, Load{Place: "the load"}
	if len(old) == 1 && old[0].Topic != "" {
		like = *old[0]
	}
	s.Loads = nil
	for _, topic := range f.In {
		own := xslices.Filter(old, func(l *Load) bool { return l.Topic == topic })
		if len(own) == 0 {
			like.Topic = topic
			own = append(own, new(like))
		}
		s.Loads = append(s.Loads, own...)
	}
	var all []*Promise
	for _, p := range s.Promises {
		wasLoaded := p.From == "" || slices.ContainsFunc(old, func(l *Load) bool { return l.Source() == p.From })
		if p.Target() == "" && p.Kind != Sum && p.Kind != Count || !wasLoaded || slices.Contains(f.In, p.From) {
			all = append(all, p)
		} else if len(old) <= 1 {
			all = append(all, p.forEach(f.In)...)
		} else {
			s.Notes = append(s.Notes, fmt.Sprintf("--in excludes the input of %q, so that guarantee is not checked", p))
		}
	}
	s.Promises = all
	return nil
}

// forEach returns a copy of the promise for each source.
func (p Promise) forEach(sources []string) []*Promise {
	return xslices.Map(sources, func(from string) *Promise {
		p.From = from
		return new(p)
	})
}

func (f *Flags) setLoadCommand(s *Spec) (err error) {
	l := &Load{Place: "--load-command"}
	if flag := firstSet("--key", f.Key, "--value", f.Value, "--load", f.Load, "--schema", f.Schema); flag != "" {
		return input.Errorf("%s describes generated records, and --load-command replaces them; give one of the two", flag)
	}
	l.Command, err = commandOf(f.LoadCommand, true)
	if err != nil {
		return l.Errorf("%v", err)
	} else if len(l.Command) == 0 {
		return input.Errorf("--load-command is empty; name a program, as in --load-command ./smoke-test.sh")
	}
	s.Loads = []*Load{l}
	l.Dir, err = os.Getwd()
	return err
}

func (f *Flags) changeLoads(s *Spec) error {
	if f.Rate != 0 && len(s.Loads) == 0 && s.Promised(Linearizable) {
		return Place("--rate").Errorf("it applies to workloads, and there is none; the client of linearizable sets its own pace")
	}
	for _, l := range s.Loads {
		l.Rate = cmp.Or(f.Rate, l.Rate)
	}
	flag := firstSet("--key", f.Key, "--value", f.Value, "--load", f.Load, "--schema", f.Schema)
	switch {
	case flag == "":
		return nil
	case len(f.In) == 0 && (len(s.Loads) != 1 || s.Loads[0].Topic+s.Loads[0].Request == ""):
		return flag.Errorf("it applies to a single workload; select one by its topic with --in, or set the value in the file")
	}
	for _, l := range s.Loads {
		l.Key, l.ValueFormat.File = cmp.Or(f.Key, l.Key), cmp.Or(s.fromHere(f.Schema), l.ValueFormat.File)
		if f.Value+f.Load != "" {
			l.Value, l.File = f.Value, s.fromHere(f.Load)
		}
	}
	return nil
}

// fromHere returns the path of a flag as the spec finds it. The paths of a file begin at its own folder.
func (s *Spec) fromHere(name string) string {
	if dir, _ := os.Getwd(); name != "" && dir != s.Dir && !filepath.IsAbs(name) {
		return filepath.Join(dir, name)
	}
	return name
}
