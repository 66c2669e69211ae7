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

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/project"
)

// Service is a program with its replicas. linux.Service describes the fields.
type Service struct {
	Place
	Name          string
	Command       []string
	Replicas      int
	Env           []string
	Dir           string
	Volumes       []string
	Port          int
	Restart       linux.Restart
	MostRestarts  int
	StopSignal    linux.Signal
	Grace         time.Duration
	DependsOn     []Dependency
	ReadyLine     *regexp.Regexp
	ReadyCommand  []string
	HealthCommand []string
	Health        linux.HealthCheck
	MemoryLimit   int64 // of each machine, in bytes; 0 for none
	Spared        bool  // generated faults do not hit it
	// Code has the values of the key code; see Watch.
	Code []string
	// Container is not nil if the machines run an image. Command then replaces the image's CMD and may be nil, and Dir is not used.
	Container *Container

	Single     bool // it is a dependency or a job with one machine, which has its name if that is free
	Job        bool
	shellStays bool           // its command is a script whose shell gets the signals
	built      *builtCommands // nil unless its command names a Go package
	ofProject
	Platform

	hasDefaultReplicas bool
}

// Dependency is an entry of depends_on.
type Dependency struct {
	Place
	Name      string
	Condition linux.Condition
	Optional  bool
}

// Machines returns the names of the machines of a service.
func (v *Service) Machines() (names []string) {
	if (v.Single || v.RunsAlone()) && !slices.Contains(nodeNames, v.Name) && plan.ValidNodeName(v.Name) {
		return []string{v.Name}
	}
	for i := range v.Replicas {
		names = append(names, fmt.Sprint(v.Name, "-", i+1))
	}
	return names
}

func (s *Spec) completeServices() error {
	for _, v := range s.Services {
		if err := s.completeDependencies(v); err != nil {
			return err
		}
	}
	var ordered []*Service
	var add func(v *Service, chain []string) error
	add = func(v *Service, chain []string) error {
		if slices.Contains(chain, v.Name) {
			return v.Errorf("services depend on each other: %s", strings.Join(append(chain, v.Name), " > "))
		}
		for _, d := range v.DependsOn {
			if slices.Contains(ordered, s.Service(d.Name)) {
				continue
			}
			if err := add(s.Service(d.Name), append(chain, v.Name)); err != nil {
				return err
			}
		}
		ordered = xslices.AppendNew(ordered, v)
		return nil
	}
	var names []string
	most := mostMachines
	if s.ofEngine {
		most = plan.MaxServices
	}
	for _, v := range s.Services {
		if err := cmp.Or(add(v, nil), s.completeService(v)); err != nil {
			return err
		}
		names = append(names, v.Machines()...)
		if len(names) > most {
			return v.Errorf("the services have more than %d instances in total", most)
		} else if len(xslices.Union(names)) < len(names) {
			return v.Errorf("an instance of service %s has the same name as another machine", v.Name)
		}
	}
	s.Services = ordered
	return nil
}

// completeDependencies checks that the services which v waits for can meet its conditions.
func (s *Spec) completeDependencies(v *Service) error {
	v.DependsOn = slices.DeleteFunc(v.DependsOn, func(d Dependency) bool { return d.Optional && s.Service(d.Name) == nil })
	for i, d := range v.DependsOn {
		if err := s.needService(d.Place, d.Name); err != nil {
			return err
		}
		switch other := s.Service(d.Name); {
		case d.Condition == linux.HasSucceeded && other.Restart == linux.Always:
			return d.Errorf("%s never completes, because it always restarts; give it restart: \"no\" or on-failure", d.Name)
		case d.Condition == linux.HasSucceeded:
			other.Restart = cmp.Or(other.Restart, linux.Never)
		case d.Condition != linux.IsHealthy || other.HealthCommand != nil:
		case other.showsReadiness():
			v.DependsOn[i].Condition = linux.IsReady
		default:
			return d.Errorf("%s cannot become healthy, because it has no healthcheck; add one, or its port", d.Name)
		}
	}
	return nil
}

func (v *Service) showsReadiness() bool {
	return v.Port != 0 || v.ReadyLine != nil || v.ReadyCommand != nil
}

// Awaited returns the conditions that other services have for v.
func (s *Spec) Awaited(v *Service) (conditions []linux.Condition) {
	for _, other := range s.Services {
		for _, d := range other.DependsOn {
			if d.Name == v.Name {
				conditions = append(conditions, d.Condition)
			}
		}
	}
	return conditions
}

// isJob reports whether the program of a service must end before the load begins.
func (s *Spec) isJob(v *Service) bool {
	conditions := s.Awaited(v)
	serves := v.showsReadiness() || v.HealthCommand != nil || slices.Contains(conditions, linux.HasStarted)
	return slices.Contains(conditions, linux.HasSucceeded) || v.Restart == linux.Never && !serves
}

// looksLikeFile matches the names of files that users may take for volumes.
var looksLikeFile = regexp.MustCompile(`\.(db|sqlite3?|json|jsonl|txt|log|csv)$`)

func (s *Spec) completeService(v *Service) error {
	v.Job = s.isJob(v)
	v.Spared = v.Spared || v.Job
	v.Single = v.Replicas <= 1 && (s.ofEngine || len(s.Awaited(v)) > 0 || v.Restart == linux.Never)
	if v.Composed != nil { // services of a project depend on each other, and are all on trial
		v.Single = v.Replicas == 1 && (v.Job || v.isServer())
	} else {
		v.templates = slices.Concat(v.Command, v.Env, v.ReadyCommand, v.HealthCommand)
	}
	if v.Single {
		v.Replicas = 1
	}
	v.hasDefaultReplicas = v.Replicas == 0
	v.Replicas, v.Restart, v.Dir = cmp.Or(v.Replicas, defaultReplicas), cmp.Or(v.Restart, linux.Always), s.path(v.Dir)
	switch {
	case v.Name == "" || !plan.ValidNodeName(v.Name+"-1") || slices.Contains(reservedNames, v.Name) || brokerName.MatchString(v.Name):
		return v.Errorf("%q cannot be the name of a service; use letters, digits, - and _, as in billing. Trial has its own brokers", v.Name)
	case len(v.Command) == 0:
		return v.Errorf("service %s has no command; add one, as in: command: java -jar billing.jar", v.Name)
	case v.Replicas > mostMachines:
		return v.Errorf("a service may have at most %d instances", mostMachines)
	case v.Container != nil: // the rest is about files of the host
		return nil
	}
	dir, err := filepath.EvalSymlinks(v.Dir)
	if info, _ := os.Stat(dir); err != nil || !info.IsDir() {
		return v.Errorf("the working directory %s of service %s does not exist", v.Dir, v.Name)
	}
	v.Dir = dir
	for _, volume := range v.Volumes {
		info, err := os.Stat(filepath.Join(v.Dir, volume))
		if err == nil && !info.IsDir() || err != nil && looksLikeFile.MatchString(volume) || volume == "/" {
			return v.Errorf("the volume %s must be a directory other than /; name the directory of a file, such as data or .", volume)
		}
	}
	if err := s.CheckPlaceholders(v.Place, v.templates...); err != nil {
		return err
	}
	err = s.buildGo(v)
	if err != nil {
		return v.Errorf("%v", err)
	}
	for _, args := range [][]string{v.CommandLine(false), v.HealthCommand} {
		if args == nil {
			continue
		}
		if err := v.findProgram(args); err != nil {
			return v.Errorf("%s", strings.Join(append([]string{err.Error()}, s.Notes...), "\n"))
		}
	}
	return v.checkCommand()
}

// findProgram returns an error if the host does not have the program of a command.
func (v *Service) findProgram(args []string) error {
	_, err := v.programOf(args)
	return err
}

func (v *Service) programOf(args []string) (string, error) {
	return supervisor.LookPath(supervisor.Command{Args: withVariables(args, []string{"PWD=" + v.Dir}), Env: append(linux.Inherited(), v.Env...), Dir: v.Dir})
}

// NoteShells names the services whose shell gets the signals in real time. In virtual time its commands get them.
func (s *Spec) NoteShells() {
	for _, v := range s.Services {
		if v.shellStays && !v.Job {
			s.Notes = append(s.Notes, fmt.Sprintf("%s: the script of %s does not end with a single command, so the shutdown signal reaches only its shell", v.Place, v.Name))
		}
	}
}

// builders are commands that would build the program again at each start, or start it outside the simulation.
var builders = []struct{ begins, instead string }{
	{"go run", "build it with go build, and name the result"},
	{"sh -c exec go run", "write go run without shell syntax, so that Trial builds the package"},
	{"cargo run", "build it with cargo build, and name the file in target"},
	{"dotnet run", "build it with dotnet build, and write dotnet with the name of the .dll"},
	{"mvn", "build it with mvn package, and write java -jar"},
	{"mvnw", "build it with ./mvnw package, and write java -jar"},
	{"gradle", "build it with gradle assemble, and write java -jar"},
	{"gradlew", "build it with ./gradlew assemble, and write java -jar"},
	{"docker", "write the command that the container runs"},
	{"podman", "write the command that the container runs"},
}

func (v *Service) checkCommand() error {
	command := v.CommandLine(false)
	line := filepath.Base(command[0]) + " " + strings.Join(command[1:], " ") + " "
	for _, b := range builders {
		if strings.HasPrefix(line, b.begins+" ") {
			return v.Errorf("Trial starts the program many times and must run it itself, so it does not work with %s: %s", b.begins, b.instead)
		}
	}
	return nil
}

// NeedsArchive reports whether the service starts faster with classes or bytecode from an earlier run.
func (v *Service) NeedsArchive() bool {
	return v.IsJava() || v.LacksBytecode() || v.Previous != nil && v.Previous.NeedsArchive()
}

// IsJava reports whether the service may start a JVM.
func (v *Service) IsJava() bool {
	return v.imageHas("java") || slices.ContainsFunc(strings.Fields(strings.Join(v.Command, " ")), func(word string) bool { return filepath.Base(word) == "java" })
}

// IsStore reports whether the service is a well-known database or object store, by its image, its name or its program.
func (v *Service) IsStore() bool {
	switch {
	case v.Job || v.Composed != nil && !v.isServer():
		return false
	case v.Composed != nil:
		return project.IsStore(v.Composed.Image, v.Composed.Name)
	case v.Container != nil:
		return project.IsStore(v.Container.Image, v.Name)
	}
	return project.IsStore("", v.Name) || project.IsStore("", filepath.Base(v.Command[0]))
}
