package linux

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// BrokerVariables are the variables of the environment that have the addresses of the brokers.
var BrokerVariables = []string{
	"KAFKA_BOOTSTRAP_SERVERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS", "KAFKA_BROKERS", "KAFKA_BROKER", "BOOTSTRAP_SERVERS",
	"SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS", "Quix__Broker__Address",
}

// springProbes makes Spring Boot serve its probes, as it does when it finds KUBERNETES_SERVICE_HOST. A machine does not get that
// variable, because other libraries would then look for the API server and for a token.
const springProbes = "MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED=true"

// MachineVariables returns the names of the variables that Environment sets for each machine of a service.
func MachineVariables(hasPort bool) []string {
	names := append([]string{"HOSTNAME", "PWD", "USER", "TZ"}, BrokerVariables...)
	if hasPort {
		names = append(names, "PORT", "SERVER_PORT")
	}
	return names
}

// sessionVariable matches the variables that describe a terminal, a login, a CI job, a test runner or a run of Trial, or that
// lead to a real network. They differ from one shell to the next, so programs do not get them.
var sessionVariable = regexp.MustCompile(`^(?i:_|SHLVL|(OLD)?PWD|PS\d|SHELL|USER|LOGNAME|MAIL|HOSTNAME|TMPDIR|DISPLAY|WAYLAND_DISPLAY|` +
	`LS_COLORS|COLORTERM|COLUMNS|LINES|WINDOWID|STY|\w*_PROXY|TRIAL_(CACHE|CACHED_IMAGES|RUN_IN|STARTED_AS|REPLAY|SUMMARY|SIMRUN)|SIM_(SEED|SHRUNK|RUNS|PLAN)|BUILD_(ID|NUMBER|URL|TAG)|INVOCATION_ID|JOURNAL_STREAM|` +
	`PYTEST_(CURRENT_TEST|VERSION|XDIST_\w+)|NODE_TEST_\w+|(JEST|VITEST)_(WORKER|POOL)_ID|MAVEN_(CMD_LINE_ARGS|PROJECTBASEDIR)|` +
	`(TERM|TMUX|SSH|XDG|DBUS|SUDO|VSCODE|GNOME|KONSOLE|ITERM|GITHUB|RUNNER|ACTIONS|CI|GITLAB|BUILDKITE|CIRCLE|JENKINS|SYSTEMD)(_\w*)?)=`)

// Inherited returns the variables of this process that programs get.
func Inherited() []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(os.Environ())), sessionVariable.MatchString)
}

// baseVariables returns the variables that have the lowest priority.
func (m *Machine) baseVariables() []string {
	if m.Release().Root != nil {
		return []string{"PYTHONDONTWRITEBYTECODE=1"} // in a mounted folder a power failure would tear that cache
	}
	if m.w.host != nil {
		return PlainVariables("")
	}
	if m.w.inherited != nil {
		return slices.Clone(m.w.inherited)
	}
	return Inherited()
}

// Environment returns the variables for a program of the machine. own has priority over all others.
func (m *Machine) Environment(own ...string) (env []string) {
	// Python would keep its output in a buffer, which a kill loses.
	all := append(m.baseVariables(), "HOSTNAME="+cmp.Or(m.hostname(), m.name), "PWD="+m.computer.dir(), "PYTHONUNBUFFERED=1")
	for _, name := range BrokerVariables {
		if !m.Service.KnowsBrokers {
			all = append(all, name+"="+m.Brokers())
		}
	}
	if port := m.Port(); port != 0 && !m.Service.GuessedPort {
		all = append(all, fmt.Sprint("PORT=", port), fmt.Sprint("SERVER_PORT=", port))
	}
	if p := m.Release().Probes; cmp.Or(p.Startup, p.Liveness, p.Readiness) != nil {
		all = append(all, springProbes)
	}
	_, inRealTime := m.w.computers.(*realTime)
	if !inRealTime && m.Release().Root == nil {
		all = append(all, "USER=app", "TZ=UTC")
	}
	values := mergeVariables(append(all, own...), m.Release().Root != nil || !inRealTime && m.w.host == nil)
	if !inRealTime {
		m.addJavaOptions(values)
	}
	return sortedVariables(values)
}

// Variables returns the environment for a list in which later entries replace earlier ones.
func Variables(list []string, ofImage bool) []string {
	return sortedVariables(mergeVariables(list, ofImage))
}

func mergeVariables(list []string, hidesFeatures bool) map[string]string {
	values := map[string]string{}
	for _, x := range list {
		name, value, _ := strings.Cut(x, "=")
		values[name] = value
	}
	if hidesFeatures {
		hideFeatures(values)
	}
	return values
}

// sortedVariables has a fixed order, because a run must not depend on whether a variable was inherited or given.
func sortedVariables(values map[string]string) (env []string) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		env = append(env, name+"="+values[name])
	}
	return env
}
