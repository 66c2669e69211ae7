package spec

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/phrase"
	"trial/internal/text/secret"
	"trial/sim/cluster/plan"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/project"
	"trial/sim/service/promise"
	"trial/sim/verdict"
)

// Spec describes a trial. It comes from flags or from a file, and Complete checks it and adds the defaults.
type Spec struct {
	Brokers  int
	Release  string            // see cluster.Plan.Kafka
	Configs  map[string]string // of the brokers
	Users    []linux.User      // of the brokers
	Topics   []Topic
	Groups   []Group
	Services []*Service
	Loads    []*Load
	Promises []*Promise
	// AllowsCrashLoops turns off the check that each trial has.
	AllowsCrashLoops bool
	// Faults has names of kinds, or the faults of one run.
	Faults      string
	FaultsPlace Place
	Rounds      int
	// Situations has the lists and families of situations that are tried in place of random rounds.
	Situations      service.Selection
	SituationsPlace Place
	// Takes is the time of a call to the endpoint.
	Takes time.Duration
	// Responses are those of the endpoint; see ResponseTo.
	Responses []Response `json:",omitempty"`
	// Registry says whether there is a schema registry, and Schemas has its first schemas.
	Registry bool
	Schemas  []Schema
	// Plain says that the user has turned the registry off, so the records of schemas lack its framing.
	Plain bool
	// Dir is the directory of relative paths.
	Dir string
	// Engine is the name of the engine of the brokers; "" for Trial's own.
	Engine      string
	EnginePlace Place

	// ComposeFiles are those of the project, if there is one.
	ComposeFiles []string
	Project      *project.Project `json:"-"`

	// Notes say what the description may not mean as its author expects.
	Notes []string
	// Doubts say why an image may not be the one that the user means. They make a pass incomplete.
	Doubts []verdict.Shortfall

	outputs      []string          // see HideFromBuilds
	locale       map[string]string // see UseLocale
	variables    *variables
	RealPaths    bool             `json:",omitzero"` // see UseRealPaths
	Redaction    secret.Redaction `json:"-"`
	LoadedEngine *plan.Engine     `json:"-"`
	Kinds        []string
	Schedule     service.Schedule // nil if the seed chooses the faults
	Brief        bool             // the rounds of schedule are brief; see briefPrefix
	ofEngine     bool             // it has only the services of an engine; see ReadEngine
	open         openShape
	added        []string        // the machines of add-replica, while a schedule is checked
	partitions   int             // of all topics, if a flag has chosen that
	cluster      service.Setting // describes only the brokers and topics
}

// Place is where a value was given: a flag, or a file with a line.
type Place string

// Errorf returns an error of the input that begins with the place.
func (p Place) Errorf(format string, args ...any) error {
	return input.Errorf("%s: %s", p, fmt.Sprintf(format, args...))
}

// Schema is a schema that the registry has from the start.
type Schema struct {
	Place
	Subject, File string
	text          string
}

// The limits of a Spec, and its defaults.
const (
	mostMachines, mostBrokers, mostPartitions = 240, service.MostBrokers, service.MostPartitions
	// MostRounds limits Spec.Rounds.
	MostRounds = 100_000

	defaultBrokers, defaultPartitions, defaultReplicas = 3, 4, 2
	defaultTakes                                       = 50 * time.Millisecond
)

// The nodes of Trial itself.
const (
	LoadNode, ClientNode, ReaderNode = "load", "client", "reader"
	EndpointNode, RegistryNode       = "endpoint", "schema-registry"
	EndpointPort, RegistryPort       = 8080, 8081
)

var (
	nodeNames     = []string{LoadNode, ClientNode, ReaderNode, EndpointNode, RegistryNode, faults.Service, plan.SetupName, plan.DumpName, plan.AdminName}
	reservedNames = []string{"localhost", "kafka", "broker"}
	brokerName    = regexp.MustCompile(`^n\d+$`)
)

// Complete checks a spec, and adds the defaults. It reads the files that the spec names.
func (s *Spec) Complete() error {
	err := s.completeAll()
	if err != nil { // it may quote a command
		s.findSecrets()
	}
	return s.Redaction.Error(err)
}

func (s *Spec) completeAll() error {
	if err := s.loadEngine(); err != nil {
		return err
	}
	s.findOpenShape()
	s.Registry = s.Registry || s.HasFraming()
	s.Brokers, s.Takes = cmp.Or(s.Brokers, defaultBrokers), cmp.Or(s.Takes, defaultTakes)
	for _, step := range []func() error{s.completeImages, s.completeServices, s.completePlatform, s.completeLoads, s.completePromises, s.completeTopics, s.readTopicFormats, s.readSchemas} {
		if err := step(); err != nil {
			return err
		}
	}
	s.instrumentGo(s.FixedPaths())
	s.findSecrets()
	p, err := s.Plan(1)
	if err != nil {
		return err
	}
	s.cluster = *service.SettingOf(&p) // the configs of topics decide about some events
	err = cmp.Or(s.completeFaults(), s.checkFaultsOnEngine())
	if err != nil {
		return err
	}
	return s.completeSituations()
}

// Service returns the service with a name, or nil.
func (s *Spec) Service(name string) *Service {
	if i := slices.IndexFunc(s.Services, func(v *Service) bool { return v.Name == name }); i >= 0 {
		return s.Services[i]
	}
	return nil
}

func (s *Spec) needService(at Place, name string) error {
	if s.Service(name) == nil {
		return at.Errorf("there is no service %q; the services are %s", name, phrase.List(xslices.Map(s.Services, func(v *Service) string { return v.Name }), "and"))
	}
	return nil
}

func (s *Spec) path(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(s.Dir, name)
}

// SortedSettings returns configs in the order of their names.
func SortedSettings(m map[string]string) (list []plan.Setting) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		list = append(list, plan.Setting{Key: key, Value: m[key]})
	}
	return list
}

// Promised reports whether the spec has a promise of one of the kinds.
func (s *Spec) Promised(kinds ...promise.Kind) bool {
	return slices.ContainsFunc(s.Promises, func(p *Promise) bool { return slices.Contains(kinds, p.Kind) })
}

// MindsRepeats reports whether a duplicate that arrives late can break a promise.
func (s *Spec) MindsRepeats() bool {
	return s.Promised(promise.Once, promise.AtMostOnce, promise.InOrderByKey)
}
