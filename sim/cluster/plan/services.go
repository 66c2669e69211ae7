package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Service is a server that the brokers of an engine need, such as etcd or an object store, or a job that sets one up.
type Service struct {
	Name     string
	Machines []string
	// Spared means that generated plans inject no fault into this service.
	Spared bool
	// HasVolumes means that its description names the files with its data. Otherwise it may keep them only in memory.
	HasVolumes bool
	// Refuses is the class of the refuse faults that are generated for it: CallClass, StatementClass or "".
	Refuses string
}

// Classes of what brokers send to services. Only refuse has StatementClass, and it lacks StoreWriteClass.
const (
	CallClass       = string(faults.CallRequest)
	StatementClass  = string(faults.StatementSent)
	StoreWriteClass = "store-write" // the last bytes of a call or a statement that changes data
)

// serviceDriver is the Driver of an engine that may have services.
type serviceDriver interface {
	Services() []Service
	// StoreErrors returns the names of the errors that a statement can get.
	StoreErrors() []string
}

// ServicesOf returns the services of the plan's engine, in the order of their start.
func ServicesOf(p *Plan) []Service {
	if p.Engine == nil {
		return nil
	}
	if d, ok := p.Engine.Driver.(serviceDriver); ok {
		return d.Services()
	}
	return nil
}

// HasServices reports whether the engine of the plan has services.
func HasServices(p *Plan) bool { return len(ServicesOf(p)) > 0 }

// ServiceNames returns the machines of the services, from FirstService on.
func ServiceNames(p *Plan) (names []string) {
	for _, s := range ServicesOf(p) {
		names = append(names, s.Machines...)
	}
	return names
}

// ServiceName returns the machine of a service with a node id, or "".
func ServiceName(p *Plan, id int32) string {
	if names := ServiceNames(p); id >= FirstService && int(id-FirstService) < len(names) {
		return names[id-FirstService]
	}
	return ""
}

// LogNames returns the machines whose logs a run on another engine has, in their order.
func LogNames(p *Plan) []string { return append(p.BrokerNames(), ServiceNames(p)...) }

// mayHaveServices reports whether the plan names a description that is not loaded yet.
func (p *Plan) mayHaveServices() bool {
	e := p.Engine
	return e != nil && e.Driver == nil && e.Name != "trial" && !strings.HasPrefix(e.Name, "kafka:") && !e.IsEnsemble()
}

// CheckNodes returns an error for the first fault that names an unknown node or partition, or a node that it cannot hit.
// guests are further clients.
func CheckNodes(p *Plan, s faults.Schedule, guests ...string) error {
	if p.mayHaveServices() {
		return nil
	}
	brokers, others := p.BrokerNames(), append(p.ClientNames(), ServiceNames(p)...)
	for _, name := range guests {
		others = xslices.AppendNew(others, name)
	}
	if err := faults.CheckAnchors(s, brokers, others, p.PartitionNames()); err != nil {
		return err
	}
	if !HasServices(p) {
		return faults.Check(s, brokers, others)
	}
	if err := faults.Check(s, nil, slices.Concat(brokers, others)); err != nil { // these brokers have moments, as services do
		return err
	}
	for _, f := range s {
		if err := cmp.Or(p.checkAtService(f), p.checkMoments(f)); err != nil {
			return fmt.Errorf("fault %q: %w", f.When()+" "+f.String(), err)
		}
	}
	return nil
}

// IsCallClass reports whether a class of messages is between brokers and services.
func IsCallClass(class string) bool {
	class = strings.TrimSuffix(class, AnswerSuffix)
	return class == CallClass || class == StoreWriteClass
}

// RefusesCalls reports whether a fault makes statements or HTTP calls fail.
func RefusesCalls(f faults.Fault) bool {
	classes := []string{CallClass, CallClass + AnswerSuffix, OnePrefix + CallClass, StatementClass, OnePrefix + StatementClass}
	return f.Action == faults.Refuse && slices.Contains(classes, f.Class)
}

// CheckCallRefusal checks the targets and the error of a fault that RefusesCalls.
func CheckCallRefusal(f faults.Fault, servers, storeErrors []string) error {
	status, _ := strconv.Atoi(f.Error)
	names, ofStatements := append(slices.Clone(storeErrors), faults.AnyError), strings.HasSuffix(f.Class, StatementClass)
	switch {
	case f.RefusesClient() || slices.ContainsFunc(f.Left, func(t faults.Target) bool { return !slices.Contains(servers, t.Node) }):
		return fmt.Errorf("name the machine of the server after \"at\": %s", phrase.List(servers, "or"))
	case ofStatements && !slices.Contains(names, f.Error):
		return fmt.Errorf("a database has no error %q; write %s", f.Error, phrase.List(names, "or"))
	case !ofStatements && (status < 400 || status > 599):
		return fmt.Errorf("a service refuses calls with a status from 400 to 599, as in: refuse call at %v with 503 for 3s", f.Left[0])
	}
	return nil
}

// ServiceAmong returns the first service that has a machine among some targets, or nil.
func ServiceAmong(p *Plan, targets []faults.Target) *Service {
	return xslices.Find(ServicesOf(p), func(s *Service) bool {
		return slices.ContainsFunc(targets, func(t faults.Target) bool { return slices.Contains(s.Machines, t.Node) })
	})
}

func (p *Plan) checkAtService(f faults.Fault) error {
	s, d := ServiceAmong(p, f.Left), catalog.Of(f.Action)
	hasBroker := slices.ContainsFunc(f.Left, func(t faults.Target) bool { return NamesBrokers(p, t) })
	delays, isResponse := d.Target == catalog.Messages, IsCallClass(f.Class) && strings.HasSuffix(f.Class, AnswerSuffix)
	switch {
	case RefusesCalls(f):
		return CheckCallRefusal(f, ServiceNames(p), p.Engine.Driver.(serviceDriver).StoreErrors())
	case delays && (s != nil && !isResponse || hasBroker && isResponse):
		return errors.New("brokers send call and store-write, and services send only call-answer and store-write-answer")
	case s == nil:
	case f.File.Kind != "" || !d.Support.Has(catalog.Stores):
		return fmt.Errorf("it cannot hit the service %s, whose durability is not on trial. A service can have kill, stop, pause, stall, clockahead, "+
			"clockback, refuse, the faults of links, such as cut, and some of disks, such as fulldisk and slowsync", s.Name)
	case d.HitsVolumes() && !s.HasVolumes:
		return fmt.Errorf("%s has no volume; name the directory of its files in the description, as in volumes: [data]", s.Name)
	}
	return nil
}

// brokerMoments are the kinds of moments that a broker with services has.
var brokerMoments = []faults.RequestKind{faults.CallRequest, faults.NamedRequest, faults.StatementSent, faults.LinePrinted, faults.TimedOut}

func (p *Plan) checkMoments(f faults.Fault) error {
	for _, moment := range []faults.RequestFault{f.Request, f.Until} {
		if moment.When == "" || !NamesBrokers(p, f.MachineOf(moment)[0]) {
			continue
		}
		if !slices.Contains(brokerMoments, moment.Kind) || moment.Kind == faults.NamedRequest && moment.When == faults.After {
			return errors.New("a broker has the moments before call, after call, before request, after statement, after output and after timeout")
		}
	}
	return nil
}

// validateCalls refuses the faults for services in a plan without any.
func (p *Plan) validateCalls() error {
	if HasServices(p) || p.mayHaveServices() {
		return nil
	}
	for _, f := range p.Faults {
		if RefusesCalls(f) || IsCallClass(f.Class) || slices.ContainsFunc(f.Steps, func(s faults.Step) bool { return IsCallClass(s.Event.Class) }) {
			return fmt.Errorf("fault %q: it needs an engine whose description has services", f.When()+" "+f.String())
		}
	}
	return nil
}
