package spec

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
	"golang.org/x/net/http/httpguts"

	"trial/sim/linux"
)

// The keys of a service that have the names and the contents of Kubernetes. A previous release may have its own containerKeys.
var (
	containerKeys = append([]string{"lifecycle"}, probeKeys...)
	platformKeys  = append([]string{"manifest", "previous", "strategy", "minReadySeconds"}, containerKeys...)
)

// withPlatformKeys adds the keys that readPlatform reads later.
func withPlatformKeys(known fields) fields {
	for _, key := range platformKeys {
		known[key] = func(value) {}
	}
	return known
}

// readPlatform reads the platformKeys of a service. Trial's keys have priority over its manifest, and that over a Compose file.
func (r *reader) readPlatform(s *Service) {
	get := func(key string) (found value) {
		for _, e := range r.services {
			if v := e.get(key); e.name == s.Name && v.given() {
				found = v
			}
		}
		return found
	}
	if v := get("manifest"); v.given() {
		v.manifest(s, get)
	}
	s.readContainerKeys(get)
	if v := get("strategy"); v.given() {
		s.Strategy = v.strategy()
	}
	if v := get("minReadySeconds"); v.given() {
		s.MinReady = v.seconds()
	}
	if v := get("previous"); v.given() {
		v.previous(s)
	}
}

// readContainerKeys reads those of the containerKeys that are given.
func (s *Service) readContainerKeys(get func(key string) value) {
	for _, key := range probeKeys {
		v := get(key)
		if !v.given() {
			continue
		}
		*s.probe(key), s.byHealth = nil, slices.DeleteFunc(s.byHealth, func(other string) bool { return other == key })
		switch {
		case v.Kind == yaml.MappingNode && (len(v.Content) > 0 || v.ignored == nil):
			*s.probe(key) = v.probe(key, s)
		case v.ignored != nil && v.isEmpty(): // a chart has left it out
		case v.oneOf("healthcheck", "false") == "healthcheck":
			s.byHealth = append(s.byHealth, key)
		}
	}
	if v := get("lifecycle"); v.given() && v.Kind == yaml.ScalarNode {
		v.oneOf("false")
		s.Probes.PreStop = nil
	} else if v.given() {
		v.fields("lifecycle", fields{"preStop": func(v value) {
			a := &linux.Action{}
			known := v.handlers(a, s, linux.ExecAction, linux.HTTPAction, linux.SleepAction)
			v.fields("preStop", known)
			if a.Kind != "" {
				s.Probes.PreStop = a
			}
		}})
	}
}

const mostSeconds = 24 * 60 * 60

func (v value) seconds() time.Duration { return time.Duration(v.number(0, mostSeconds)) * time.Second }

func (v value) probe(key string, s *Service) *linux.Probe {
	p := &linux.Probe{}
	known := v.handlers(&p.Action, s, linux.ExecAction, linux.HTTPAction, linux.TCPAction, linux.GRPCAction)
	known["initialDelaySeconds"] = func(v value) { p.InitialDelay = v.seconds() }
	known["periodSeconds"] = func(v value) { p.Period = v.seconds() }
	known["timeoutSeconds"] = func(v value) { p.Timeout = v.seconds() }
	known["terminationGracePeriodSeconds"] = func(v value) { p.Grace = v.seconds() }
	known["successThreshold"] = func(v value) { p.Successes = v.number(0, 10_000) }
	known["failureThreshold"] = func(v value) { p.Failures = v.number(0, 10_000) }
	v.fields(key, known)
	if p.Kind == "" {
		v.failf("%s needs exec, httpGet, tcpSocket or grpc, as in: httpGet: {path: /health, port: 8080}", key)
	} else if p.Successes > 1 && key != "readinessProbe" {
		v.failf("the successThreshold of a %s must be 1", key)
	}
	return p
}

// handlers returns the readers of some kinds of actions.
func (v value) handlers(a *linux.Action, s *Service, kinds ...linux.ActionKind) fields {
	port := func(v value) { a.Port = v.port(s.namedPorts) }
	isTLS := false
	all := map[linux.ActionKind]fields{
		linux.ExecAction: {"command": func(v value) { v.items(func(v value) { a.Command = append(a.Command, v.probeArgument(s)) }) }},
		linux.HTTPAction: {"port": port, "path": func(v value) { a.Path = v.urlPath() }, "httpHeaders": func(v value) { a.Headers = v.httpHeaders() },
			"scheme": func(v value) { isTLS = v.oneOf("HTTP", "HTTPS") == "HTTPS" }},
		linux.TCPAction:   {"port": port},
		linux.GRPCAction:  {"port": port, "service": func(v value) { a.Path = v.text() }},
		linux.SleepAction: {"seconds": func(v value) { a.Sleep = v.seconds() }},
	}
	known := fields{}
	for _, kind := range kinds {
		known[string(kind)] = func(x value) {
			if !x.given() {
				return
			} else if a.Kind != "" {
				v.failf("it has %s and %s; keep one of them", a.Kind, kind)
			}
			a.Kind = kind
			x.fields(string(kind), all[kind])
			switch {
			case kind == linux.ExecAction && len(a.Command) == 0:
				x.failf("exec needs a command, as in: command: [cat, /tmp/alive]")
			case all[kind]["port"] != nil && a.Port == 0:
				x.failf("%s needs a port", kind)
			case isTLS:
				a.Kind = linux.TCPAction
				x.notef("HTTPS probes are not simulated; this one succeeds if port %d accepts a connection", a.Port)
			}
		}
	}
	return known
}

func (v value) port(named map[string]int) int {
	if port, ok := named[v.text()]; ok {
		return port
	} else if _, err := strconv.Atoi(v.text()); err != nil && v.r.err == nil {
		v.checkRendered()
		v.failf("the container has no port with the name %q; write its number", v.text())
	}
	return v.number(1, 65535)
}

func (v value) urlPath() string {
	path := "/" + strings.TrimLeft(v.text(), "/")
	v.checkRendered()
	if _, err := url.Parse(path); err != nil {
		v.failf("%q is not a URL path", v.text())
	}
	return path
}

func (v value) httpHeaders() http.Header {
	headers := http.Header{}
	v.items(func(v value) {
		var name, text string
		v.fields("a header", fields{"name": func(v value) { name = v.text() }, "value": func(v value) { text = v.text() }})
		if !httpguts.ValidHeaderFieldName(name) {
			v.failf("%q is not a header name", name)
		}
		headers.Add(name, text)
	})
	return headers
}

// podVariable matches a variable in a command of Kubernetes.
var podVariable = regexp.MustCompile(`\$\((\w+)\)`)

// probeArgument returns a word of a command. As in Kubernetes, $(NAME) stays as it is unless the service has that variable.
func (v value) probeArgument(s *Service) string {
	text := v.raw()
	if !v.literal {
		text = v.argument(s)
	}
	return podVariable.ReplaceAllStringFunc(text, func(whole string) string {
		name := whole[len("$(") : len(whole)-1]
		if slices.ContainsFunc(s.Env, func(x string) bool { return strings.HasPrefix(x, name+"=") }) {
			return "{{$" + name + "}}"
		}
		return whole
	})
}

// defaultStrategy is that of a Deployment.
var defaultStrategy = Strategy{MaxSurge: Share{25, true}, MaxUnavailable: Share{25, true}}

func (v value) strategy() *Strategy {
	x := defaultStrategy
	kind := func(v value) { x.Recreate = v.oneOf("RollingUpdate", "Recreate") == "Recreate" }
	if v.Kind == yaml.ScalarNode {
		kind(v)
		return &x
	}
	v.fields("strategy", fields{"type": kind, "rollingUpdate": func(v value) {
		v.fields("rollingUpdate", fields{"maxSurge": func(v value) { x.MaxSurge = v.share() }, "maxUnavailable": func(v value) { x.MaxUnavailable = v.share() }})
	}})
	if x.MaxSurge.N == 0 && x.MaxUnavailable.N == 0 {
		v.failf("maxSurge and maxUnavailable cannot both be 0")
	}
	return &x
}

func (v value) share() Share {
	text, percent := strings.CutSuffix(v.text(), "%")
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 || n > 10_000 {
		v.checkRendered()
		v.failf("%q is not a number of instances; write one such as 1 or 25%%", v.text())
	}
	return Share{n, percent}
}
