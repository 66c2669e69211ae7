package spec

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"trial/sim/linux"
)

func (v value) service(name string) *Service {
	s := &Service{Place: v.place(), Name: name}
	// These are read after the others, on which they depend.
	var entrypoint, command, health, environment, envFile, volumes value
	keep := func(to *value) func(value) { return func(v value) { *to = v } }
	replicas := func(v value) { s.Replicas = v.number(1, mostMachines) }
	resources := func(v value) { v.resources(s) }
	known := withPlatformKeys(fields{
		"entrypoint": keep(&entrypoint), "command": keep(&command), "healthcheck": keep(&health),
		"environment": keep(&environment), "env_file": keep(&envFile), "volumes": keep(&volumes),
		"replicas":    replicas,
		"mem_limit":   func(v value) { v.memoryLimit(s) },
		"deploy":      func(v value) { v.fields("deploy", fields{"replicas": replicas, "resources": resources}) },
		"code":        func(v value) { s.Code = v.code() },
		"working_dir": func(v value) { s.Dir = v.text() },
		"port":        func(v value) { s.Port = v.number(1, 65535) },
		"depends_on": func(v value) {
			v.named(func(name string, v value) { s.DependsOn = append(s.DependsOn, v.dependency(name)) })
		},
		"stop_grace_period": func(v value) { s.Grace = max(v.composeDuration(), 1) },
		"stop_signal":       func(v value) { s.StopSignal = v.signal() },
		"faults":            func(v value) { s.Spared = !v.yes() },
		"restart":           func(v value) { s.Restart, s.MostRestarts = v.restart() },
		"ready": func(v value) {
			v.fields("ready", fields{
				"line":    func(v value) { s.ReadyLine = v.pattern() },
				"command": func(v value) { s.ReadyCommand = v.command() },
				"port":    func(v value) { s.Port = v.number(1, 65535) },
			})
		},
	})
	maps.Copy(known, s.imageKeys())
	v.fields("a service", known)
	s.Env = serviceEnvironment(environment, envFile)
	volume := value.volume
	if s.Container != nil {
		volume = value.imageVolume
		s.readImageCommand(entrypoint, command)
	} else {
		s.readCommand(entrypoint, command)
	}
	if health.given() {
		health.healthCheck(s)
	}
	if volumes.given() {
		volumes.items(func(v value) { volume(v, s) })
	}
	return s
}

func (v value) signal() linux.Signal {
	signal, err := linux.ParseSignal(v.text())
	v.check(err)
	return signal
}

func (v value) restart() (policy linux.Restart, most int) {
	text, count, limited := strings.Cut(v.text(), ":")
	most, err := strconv.Atoi(count)
	switch {
	case limited && (text != types.RestartPolicyOnFailure || err != nil || most < 0):
	case text == types.RestartPolicyAlways || text == types.RestartPolicyUnlessStopped: // they differ only when Docker restarts
		return linux.Always, 0
	case text == types.RestartPolicyOnFailure || text == types.RestartPolicyNo:
		return linux.Restart(text), most
	}
	v.failf(`%q is not valid here; write "no", always, unless-stopped, on-failure, or a limit as in on-failure:3`, v.text())
	return "", 0
}

func (v value) dependency(name string) Dependency {
	d := Dependency{Place: v.place(), Name: name}
	v.fields("a dependency", fields{
		"condition": func(v value) {
			d.Condition = linux.Condition(v.oneOf(types.ServiceConditionStarted, types.ServiceConditionHealthy, types.ServiceConditionCompletedSuccessfully))
		},
		"required": func(v value) { d.Optional = !v.yes() },
		"restart":  func(v value) { v.yes() }, // it concerns only the commands of Compose, not crashes
	})
	return d
}

func (v value) healthCheck(s *Service) {
	h, disabled := &s.Health, false
	v.fields("healthcheck", fields{
		"test":           func(v value) { s.HealthCommand, disabled = v.healthTest(s), disabled || v.isNoTest() },
		"disable":        func(v value) { disabled = disabled || v.yes() },
		"interval":       func(v value) { h.Interval = v.composeDuration() },
		"timeout":        func(v value) { h.Timeout = v.composeDuration() },
		"start_period":   func(v value) { h.StartPeriod = v.composeDuration() },
		"start_interval": func(v value) { h.StartInterval = v.composeDuration() },
		"retries":        func(v value) { h.Retries = v.number(0, 10_000) },
	})
	if s.Container != nil {
		s.Container.NoHealthCheck = disabled
	}
	if disabled {
		s.HealthCommand = nil
	} else if s.HealthCommand == nil && s.Container == nil {
		v.failf("the healthcheck has no test, and there is no image that has one; add one, as in: test: pg_isready")
	}
}

func (v value) isNoTest() bool {
	return v.Kind == yaml.SequenceNode && len(v.Content) > 0 && v.Content[0].Value == "NONE"
}

func (v value) healthTest(s *Service) []string {
	var test []string
	if v.Kind != yaml.SequenceNode {
		test = append(test, "CMD-SHELL")
	}
	v.items(func(v value) { test = append(test, v.argument(s)) })
	switch {
	case v.isNoTest():
	case len(test) > 1 && test[0] == "CMD":
		return test[1:]
	case len(test) > 1 && test[0] == "CMD-SHELL":
		return append([]string{"sh", "-c"}, test[1:]...)
	default:
		v.failf("a healthcheck test is a shell command, or a list that begins with CMD, CMD-SHELL or NONE, as in [CMD, redis-cli, ping]")
	}
	return nil
}

// serviceEnvironment returns the variables of a service. Later files replace earlier ones, and environment replaces all.
func serviceEnvironment(environment, envFile value) []string {
	own, all := map[string]*string{}, map[string]string{}
	if environment.given() {
		environment.named(func(name string, v value) {
			name, text := v.variable(name)
			own[name] = text
		})
	}
	if envFile.given() {
		envFile.items(func(v value) {
			maps.Copy(all, v.envFile(func(name string) (string, bool) {
				if text, ok := v.r.spec.variables.lookup(name); ok {
					return text, true
				} else if own[name] != nil {
					return *own[name], true
				}
				text, ok := all[name]
				return text, ok
			}))
		})
	}
	for name, text := range own {
		delete(all, name)
		if text != nil {
			all[name] = *text
		}
	}
	return assignments(all)
}

// variable returns an entry of environment. One without a value has that of this process or of .env, or else nil.
func (v value) variable(entry string) (name string, text *string) {
	name, after, given := strings.Cut(entry, "=")
	switch {
	case name == "":
		v.failf("a variable has no name; write NAME: value")
	case given && !v.isNull(): // YAML takes NAME=a: b for a mapping
		v.failf("the variable %s has a colon and a space; put the whole line in quotes", name)
	case given:
		return name, &after
	case !v.isNull():
		return name, new(v.text())
	}
	if inherited, ok := v.r.spec.variables.lookup(name); ok {
		return name, &inherited
	}
	v.check(v.r.spec.variables.err)
	return name, nil
}

func (v value) envFile(lookup func(string) (string, bool)) map[string]string {
	name, required, raw := "", true, false
	if v.Kind == yaml.MappingNode {
		v.fields("env_file", fields{
			"path":     func(v value) { name = v.text() },
			"required": func(v value) { required = v.yes() },
			"format":   func(v value) { raw = v.oneOf("raw") == "raw" },
		})
	} else {
		name = v.text()
	}
	if name == "" {
		v.failf("env_file needs the path of a file")
	}
	values, err := v.r.spec.variables.readFile(v.r.spec.path(expandHome(name)), raw, lookup)
	if !errors.Is(err, fs.ErrNotExist) {
		v.check(err)
	} else if required {
		v.failf("the env_file %s does not exist; if it is optional, write {path: %[1]s, required: false} in a list", name)
	}
	return values
}

func expandHome(path string) string {
	if home, err := os.UserHomeDir(); err == nil && slices.Contains([]string{"~", "~/"}, path[:min(len(path), 2)]) {
		return filepath.Join(home, path[1:])
	}
	return path
}
