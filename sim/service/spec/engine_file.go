package spec

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/linux"
	"trial/sim/verdict"
)

// ReadEngine reads the keys that the description of an engine shares with the file of a trial. It gets the images.
func ReadEngine(name string) (*brokers.Machines, error) {
	r, err := newReader(name)
	if err != nil {
		return nil, err
	}
	root, err := r.open(name)
	if err != nil {
		return nil, err
	}
	s := r.spec
	s.ofEngine = true
	s.HideFromBuilds(brokers.DefaultLogs)
	if volumes := root.get("volumes"); volumes.given() {
		volumes.pairs(func(_ string, v value) { v.namedVolume() })
	}
	if services := root.get("services"); services.given() {
		services.pairs(func(name string, v value) { v.engineService(name) })
	}
	var node *Service
	if v := root.get("node"); v.given() {
		node = v.engineNode()
	} else {
		root.failf("the key node is missing")
	}
	if r.err != nil {
		return nil, r.err
	}
	err = s.completeEngine(node)
	if err != nil {
		return nil, err
	}
	m := &brokers.Machines{Services: xslices.Map(s.Services, (*Service).inPlans), Programs: s.enginePrograms, Env: node.Env,
		Notes: slices.Concat(s.Notes, s.variables.notes, xslices.Map(s.Doubts, func(x verdict.Shortfall) string { return x.Text }))}
	if c := node.Container; c != nil {
		m.Image = &brokers.Image{Root: c.Root, Command: node.Command, Env: node.ImageVariables(), Dir: node.Dir, Volumes: node.Volumes,
			Stop: node.StopSignal.Number, Split: SplitCommand}
	}
	return m, nil
}

// nodeValue matches the values of a node's templates that an author may expect in a service, too.
var nodeValue = regexp.MustCompile(`\{\{\s*\.(Data|Host|Port|Config)\s*\}\}`)

// engineService adds a service of an engine.
func (v value) engineService(name string) {
	for _, key := range []string{"previous", "strategy", "code"} {
		if x := v.get(key); x.given() {
			x.failf("an engine's supporting service is not under test, so it does not take %s; leave that out", key)
		}
	}
	if slices.Contains([]string{faults.Sender, faults.Receiver, faults.Zone, "volume", "node"}, name) {
		v.failf("%q has another meaning in a plan; choose another name for the service, such as store", name)
	}
	s := v.service(name)
	if found := nodeValue.FindString(strings.Join(slices.Concat(s.Command, s.Env, s.Volumes, s.HealthCommand, s.ReadyCommand), " ")); found != "" {
		v.failf("only a node can use %s. A service's host name is its name, and its files can be anywhere, as with volumes: [data]", found)
	}
	s.Code = codeOff[:1]
	v.r.services, v.r.spec.Services = append(v.r.services, entry{name, v}), append(v.r.spec.Services, s)
	v.r.readPlatform(s)
}

// engineNode reads the image and the variables of the brokers.
func (v value) engineNode() *Service {
	s := &Service{Place: v.place(), Name: "node", Env: serviceEnvironment(v.get("environment"), v.get("env_file"))}
	known := s.imageKeys()
	v.pairs(func(key string, v value) {
		if read := known[key]; read != nil {
			read(v)
			s.Container.Init = true // a clean stop must also end a broker without a handler
		}
	})
	return s
}

func (s *Spec) completeEngine(node *Service) error {
	services := s.Services
	s.Services = append(slices.Clone(services), node)
	err := s.completeImages()
	s.Services = services
	if err != nil {
		return err
	}
	for _, v := range services {
		if v.showsNothing() && !slices.Contains(s.Awaited(v), linux.HasSucceeded) { // it may be a job, which Compose would not start again
			v.Restart = cmp.Or(v.Restart, linux.OnFailure)
		}
		if h := &v.Health; h.Interval == 0 && h.StartPeriod == 0 { // Docker's first check after 30 s would make each run dearer
			h.StartPeriod, h.StartInterval, h.Interval = time.Minute, cmp.Or(h.StartInterval, 2*time.Second), 2*time.Second
		}
	}
	err = s.completeServices()
	if err != nil {
		return err
	}
	return s.completePlatform()
}

// showsNothing reports whether the description does not say when the service is ready.
func (v *Service) showsNothing() bool {
	return !v.showsReadiness() && v.HealthCommand == nil && v.Probes.Readiness == nil
}

// Plans are generated before any run, so the protocol of a service follows from its name, its image and its command.
var (
	takesStatements = regexp.MustCompile(`(?i)postgres|pg_ctl|cockroach|mysql|mariadb|redis|valkey`)
	takesNoHTTP     = regexp.MustCompile(`(?i)etcd|zookeeper|mongo|fdbserver|nats`)
)

// inPlans returns what plans know of a service of an engine.
func (v *Service) inPlans() plan.Service {
	mayBeJob := v.showsNothing() && len(v.DependsOn) > 0
	p := plan.Service{Name: v.Name, Machines: v.Machines(), Spared: v.Spared || mayBeJob, HasVolumes: len(v.Volumes) > 0}
	switch text := v.Name + " " + cmp.Or(v.Container, &Container{}).Image + " " + strings.Join(v.Command, " "); {
	case takesStatements.MatchString(text):
		p.Refuses = plan.StatementClass
	case !takesNoHTTP.MatchString(text):
		p.Refuses = plan.CallClass
	}
	return p
}

// enginePrograms returns the services of an engine for one run.
func (s *Spec) enginePrograms() (list []*linux.Service) {
	earlier := map[string]*linux.Service{}
	for _, v := range s.Services {
		p := s.Program(v, earlier, false, func(m *linux.Machine) []string {
			return m.Environment(s.Expand(m, slices.Concat(v.ImageVariables(), v.Env))...)
		})
		p.Dependency, p.KnowsBrokers, p.AnyPort = true, true, v.showsNothing()
		earlier[v.Name], list = p, append(list, p)
	}
	return list
}
