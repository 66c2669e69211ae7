package spec

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/project"
)

// draft is the text of a first trial.yaml.
type draft struct {
	strings.Builder
	spec *Spec
	seen service.Map
}

// Draft returns a first trial.yaml for a project after Survey. command is that of the load, or nil.
func (s *Spec) Draft(seen service.Map, command []string) string {
	d := &draft{spec: s, seen: seen}
	d.linef("# Configuration for simrun try. docs/reference/trial-file.md describes its keys.")
	d.linef("include: %s", yamlList(s.ComposeFiles))
	d.linef("# leave_out: []  # services that the test does not need")
	d.services()
	d.load(command)
	d.promises()
	return d.String()
}

func (d *draft) linef(format string, args ...any) { fmt.Fprintf(d, format+"\n", args...) }

var plainWord = regexp.MustCompile(`^[\w./][\w./-]*$`)

func yamlList(words []string) string {
	return "[" + strings.Join(xslices.Map(words, yamlWord), ", ") + "]"
}

func yamlWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return strconv.Quote(word)
}

func (d *draft) services() {
	d.linef("\n# Set replicas to the number of instances in production. Add command: to run a local build instead of the image.")
	d.linef("services:")
	for _, v := range d.spec.Services {
		if v.Composed == nil || v.Composed.Role != project.Own || v.Job {
			continue
		}
		m := orZero(xslices.Find(d.seen.Services, func(m *service.Service) bool { return m.Name == v.Name }))
		d.linef("  %s:", yamlWord(v.Composed.Name))
		d.fact("reads", outer(m, m.Reads))
		d.fact("writes", outer(m, m.Writes))
		d.fact("calls", xslices.Map(m.Peers, func(p service.Peer) string { return p.Name }))
		d.linef("    replicas: %d", v.Replicas)
	}
	d.linef("  # another: {command: java -jar another.jar}  # a service that is not in the Compose file")
}

func (d *draft) fact(verb string, names []string) {
	if len(names) > 0 {
		d.linef("    # It %s %s.", verb, strings.Join(xslices.Map(names, yamlWord), ", "))
	}
}

func outer(m service.Service, topics []string) []string {
	return xslices.Filter(topics, func(name string) bool { return !IsInnerTopic(name, m.Groups) })
}

// ends returns the topics that the services only read, and those that they only write.
func (d *draft) ends() (in, out []string) {
	var read, written []string
	for _, m := range d.seen.Services {
		read, written = xslices.Union(read, outer(m, m.Reads)), xslices.Union(written, outer(m, m.Writes))
	}
	return OtherTopics(read, written...), OtherTopics(written, read...)
}

func (d *draft) load(command []string) {
	if command != nil {
		d.linef("\nload:\n  - command: %s", yamlList(command))
		return
	}
	if !slices.ContainsFunc(d.spec.Loads, func(l *Load) bool { return l.Topic == ProbeIn }) {
		return // x-trial has one
	}
	d.linef("\n# Fill in at least one workload, with input that your services accept.")
	d.linef("load:\n  # - command: ./smoke-test.sh")
	in, _ := d.ends()
	for _, topic := range in {
		d.linef(`  # - {topic: %s, value: {id: "{{id}}"}}`, yamlWord(topic))
	}
	for _, v := range d.spec.Services {
		if v.Port != 0 && !v.isServer() {
			d.linef(`  # - {service: %s, request: POST /PATH, body: {id: "{{id}}"}}`, yamlWord(v.Name))
		}
	}
}

func (d *draft) promises() {
	d.linef("\n# The guarantees to check. By default, the output topics and databases must end up the same as in a fault-free run.")
	d.linef("# promises:\n#   - same-result: {ignore: []}  # fields that may depend on order or on timeouts")
	_, out := d.ends()
	for _, topic := range out {
		d.linef("#   - at-least-once: {topic: %s}", yamlWord(topic))
	}
}
