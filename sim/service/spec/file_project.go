package spec

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"trial/internal/file/input"
	"trial/sim/service/project"
)

// ComposeFiles returns the files that Docker Compose reads in the current directory.
func ComposeFiles() []string { return project.Find(".", newVariables(".").all()) }

// ComposeVariables returns the variables for the Compose files of a directory. With an error, some of .env may be missing.
func ComposeVariables(dir string) (map[string]string, error) {
	vs := newVariables(dir)
	return vs.all(), vs.err
}

// all returns the variables of this process and of .env.
func (vs *variables) all() map[string]string { return types.NewMapping(os.Environ()).Merge(vs.dotEnv) }

// ReadProject reads Compose files with their x-trial. The caller completes the spec.
func ReadProject(names ...string) (*Spec, error) {
	r, err := newReader(names[0])
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		r.include(name)
	}
	return r.finish()
}

// get returns the value of a key, which is not given if v lacks it or is no mapping.
func (v value) get(key string) (found value) {
	if v.Node != nil && v.Kind == yaml.MappingNode {
		v.pairs(func(name string, v value) {
			if name == key {
				found = v
			}
		})
	}
	return found
}

// keysOfCompose are those at the top of a Compose file.
var keysOfCompose = []string{"version", "name", "include", "services", "networks", "volumes", "configs", "secrets", "models"}

// isCompose tells a Compose file from the file of a trial, which can have the same keys.
func (v value) isCompose() bool {
	if v.get(project.Extension).given() {
		return true
	}
	own, images := strings.Contains(filepath.Base(v.file), "trial"), false
	v.pairs(func(key string, x value) {
		own = own || !slices.Contains(keysOfCompose, key) && !strings.HasPrefix(key, "x-") || key == "include" && x.Kind == yaml.ScalarNode
		images = images || key == "include"
		if key == "services" {
			x.pairs(func(_ string, s value) {
				images = images || s.get("image").given() || s.get("build").given() || s.get("extends").given()
			})
		}
	})
	return images && !own
}

// include adds a Compose file to the project, and reads its x-trial.
func (r *reader) include(name string) {
	root, err := r.open(name)
	if err != nil {
		r.err = cmp.Or(r.err, err)
		return
	}
	r.project.Files = append(r.project.Files, project.File{Name: name, Content: root.Node})
	if services := root.get("services"); services.given() {
		services.pairs(func(name string, v value) {
			r.places[name] = cmp.Or(r.places[name], v.place())
			if x := v.get(project.Extension); x.given() {
				r.services = append(r.services, entry{name, x})
			}
		})
	}
	x := root.get(project.Extension)
	if nested := x.get("include"); nested.given() {
		nested.failf("%s cannot include files; use Compose's include: at the top of the file", project.Extension)
	} else if x.given() {
		x.spec(r.spec)
	}
}

// includeAll reads the files that a trial includes, before its own keys, which have priority.
func (v value) includeAll() {
	v.items(func(v value) {
		name := v.text()
		if !filepath.IsAbs(name) {
			name = filepath.Join(filepath.Dir(v.file), name)
		}
		_, err := os.Stat(name)
		v.check(err)
		v.r.include(name)
	})
}

func (v value) list() (list []string) {
	v.items(func(v value) { list = append(list, v.text()) })
	return list
}

// loadProject adds the services and the cluster of the Compose files to the spec.
func (r *reader) loadProject() error {
	o, s := r.project, r.spec
	if len(o.Files) == 0 {
		if len(o.LeaveOut)+len(o.Profiles) > 0 {
			return input.Errorf("leave_out and profiles need a Compose file; add one, as in: include: compose.yaml")
		}
		return nil
	}
	first := Place(o.Files[0].Name)
	vs := newVariables(filepath.Dir(o.Files[0].Name))
	if vs.err != nil {
		return vs.err
	}
	o.Env, s.variables.ofFiles = vs.all(), append(s.variables.ofFiles, vs.ofFiles...)
	for _, e := range r.services {
		o.Keep = append(o.Keep, e.name)
	}
	p, err := project.Load(o)
	if err != nil {
		return first.Errorf("%v", err)
	}
	s.Project = p
	for _, f := range o.Files {
		s.ComposeFiles = append(s.ComposeFiles, f.Name)
	}
	s.adoptCluster(first, &p.Cluster)
	for _, c := range p.Running() {
		v, err := composedService(cmp.Or(r.places[c.Name], first), p, c)
		if err != nil {
			return err
		}
		s.Services = append(s.Services, v)
		for _, f := range c.EnvFiles {
			s.variables.files = append(s.variables.files, f.Path)
		}
	}
	return nil
}

// addService adds a service of Trial's own keys, or changes the one of the Compose file that has its name.
func (r *reader) addService(e entry) {
	s := r.spec
	switch old, c := s.Service(e.name), s.composed(e.name); {
	case old != nil:
		old.change(e.value)
	case c == nil && (s.Project == nil || !s.Project.Disabled(e.name)):
		s.Services = append(s.Services, e.service(e.name))
	case c != nil && c.Role != project.Unwanted:
		e.failf("Trial replaces the service %s; configure the replacement with the keys kafka and schema_registry", e.name)
	}
}

// change applies the keys of Trial to a service. A command without an image is one of the host.
func (s *Service) change(v value) {
	c, has := v.service(s.Name), func(key string) bool { return v.get(key).given() }
	switch {
	case c.Container != nil:
		s.changeImage(c)
	case c.Command != nil:
		s.Place, s.Container, s.HealthCommand, s.Volumes = c.Place, nil, nil, nil
		s.Command, s.Dir, s.shellStays = c.Command, c.Dir, c.shellStays
		s.Fragile = s.Fragile || s.Composed != nil && s.Composed.Role == project.Database && c.Volumes == nil
	case c.Dir != "":
		v.failf("working_dir needs a command or an image in the same service")
	}
	s.Env, s.Volumes = assignments(types.NewMapping(slices.Concat(s.Env, c.Env))), append(s.Volumes, c.Volumes...)
	s.Replicas, s.StopSignal, s.Grace = cmp.Or(c.Replicas, s.Replicas), cmp.Or(c.StopSignal, s.StopSignal), cmp.Or(c.Grace, s.Grace)
	s.templates = slices.Concat(s.templates, c.Command, c.Env, c.ReadyCommand, c.HealthCommand)
	if c.Port != 0 {
		s.Port, s.GuessedPort = c.Port, false
	}
	if has("mem_limit") || has("mem-limit") || c.MemoryLimit != 0 { // 0 takes the limit away
		s.MemoryLimit = c.MemoryLimit
	}
	if has("code") {
		s.Code = c.Code
	}
	if has("depends_on") {
		s.DependsOn = c.DependsOn
	}
	if has("restart") {
		s.Restart, s.MostRestarts = c.Restart, c.MostRestarts
	}
	if has("ready") {
		s.ReadyLine, s.ReadyCommand = c.ReadyLine, c.ReadyCommand
	}
	if has("faults") {
		s.Spared, s.Fragile = c.Spared, false
	}
	if has("healthcheck") {
		s.HealthCommand, s.Health = c.HealthCommand, c.Health
		if s.Container != nil {
			s.Container.NoHealthCheck = c.HealthCommand == nil
		}
	}
}

func (s *Service) changeImage(c *Service) {
	old, now := cmp.Or(s.Container, &Container{}), c.Container
	now.User, now.WorkingDir, now.Mounts = cmp.Or(now.User, old.User), cmp.Or(now.WorkingDir, old.WorkingDir), slices.Concat(old.Mounts, now.Mounts)
	now.Init, now.NoHealthCheck, now.Tmpfs, now.Texts = now.Init || old.Init, old.NoHealthCheck, old.Tmpfs, old.Texts
	if now.Image == "" && now.Build == nil {
		now.Image, now.Build = old.Image, old.Build
	}
	if now.Entrypoint == nil {
		now.Entrypoint = old.Entrypoint
	}
	if c.Command != nil {
		s.Command = c.Command
	}
	s.Place, s.Container = c.Place, now
}
