package spec

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/file/kubeyaml"
	"trial/internal/file/textfile"
	"trial/internal/text/phrase"
)

const (
	largestManifest = 32 * textfile.MiB
	// useOfRendered ends the command that renders a template.
	useOfRendered = "> rendered.yaml"
)

// manifest gives a service the facts of its Deployment or StatefulSet. own returns Trial's keys of the service, which have priority.
func (v value) manifest(s *Service, own func(key string) value) {
	var file, name, container string
	if v.Kind == yaml.MappingNode {
		v.fields("manifest", fields{"file": func(v value) { file = v.text() }, "name": func(v value) { name = v.text() }, "container": func(v value) { container = v.text() }})
	} else {
		file = v.text()
	}
	resources := v.openManifest(file)
	workloads := xslices.Filter(resources, func(x value) bool { return slices.Contains([]string{"Deployment", "StatefulSet"}, x.at("kind")) })
	workload := v.choose("Deployment or StatefulSet", "name", workloads, func(x value) string { return x.at("metadata", "name") }, name, s.Name)
	if v.r.err != nil {
		return
	}
	var ignored []string
	workload.ignored = &ignored
	kind, name := workload.at("kind"), workload.at("metadata", "name")
	m := &manifestReader{s: s, own: own, key: v, name: name, container: container, stateful: kind == "StatefulSet"}
	m.read(workload, resources)
	s.Manifest = v.r.spec.path(file)
	if len(ignored) > 0 {
		workload.notef("in the %s %s, Trial does not simulate %s", kind, name, phrase.List(ignored, "and"))
	}
}

// at returns the text below some keys, or "".
func (v value) at(keys ...string) string {
	for _, key := range keys {
		v = v.get(key)
	}
	if !v.given() {
		return ""
	}
	v.checkRendered()
	return v.raw()
}

// checkRendered fails with advice if a value of a manifest is a placeholder.
func (v value) checkRendered() {
	text := v.Value
	if kubeyaml.IsAction(v.Node) {
		text = "{{"
	}
	if advice := kubeyaml.Advice(text, useOfRendered); advice != "" && v.ignored != nil {
		v.failf("%s", advice)
	}
}

// openManifest returns the resources of a file.
func (v value) openManifest(name string) (resources []value) {
	if name == "" {
		v.failf("manifest needs the path of a file, as in: manifest: k8s/deployment.yaml")
		return nil
	}
	text, err := textfile.ReadText(v.r.spec.path(name), "a manifest", largestManifest)
	if err != nil {
		v.failf("%v; name one file with a Deployment or a StatefulSet. For a folder, %s", err, kubeyaml.RenderKustomize+useOfRendered)
		return nil
	}
	if !filepath.IsAbs(name) {
		name = filepath.Join(filepath.Dir(v.r.root.file), name)
	}
	file := value{r: v.r, file: name, line: 1, literal: true, ignored: new([]string)}
	if kubeyaml.Values(text) > kubeyaml.MostValues {
		file.failf("it has more than %d values; keep only the resources of the service", kubeyaml.MostValues)
		return nil
	}
	docs, err := kubeyaml.Documents(text)
	if err != nil {
		m := kubeyaml.Explain(text, err, useOfRendered)
		file.line = max(m.Line, 1)
		file.failf("%s", m.Reason)
	}
	var add func(x value)
	add = func(x value) {
		switch kind, items := x.at("kind"), x.get("items"); {
		case strings.HasSuffix(kind, "List") && items.given():
			items.items(func(item value) {
				if !strings.HasSuffix(item.at("kind"), "List") { // an alias may contain itself
					add(item)
				}
			})
		case kind == "Kustomization" && len(docs) == 1, kind == "" && strings.HasPrefix(filepath.Base(name), "kustomization"):
			x.failf("this is the input of Kustomize; %s", kubeyaml.RenderKustomize+useOfRendered)
		case kind == "" && slices.Contains([]string{"Chart.yaml", "values.yaml"}, filepath.Base(name)):
			x.failf("this is a part of a Helm chart; %s", kubeyaml.RenderHelm+useOfRendered)
		default:
			resources = append(resources, x)
		}
	}
	for _, doc := range docs {
		add(file.child(doc))
	}
	return resources
}

// choose returns the one of some values that the user has named with a key of manifest. Else it is the only one, or the only one that
// has a likely name. Helm and Kustomize add prefixes and suffixes to names.
func (v value) choose(what, key string, all []value, nameOf func(value) string, named string, likely ...string) value {
	tests := []func(name string) bool{func(name string) bool { return name == named }}
	if named == "" {
		tests = []func(string) bool{
			func(string) bool { return true },
			func(name string) bool { return name == likely[0] },
			func(name string) bool { return slices.Contains(likely, name) },
			func(name string) bool { return strings.HasSuffix(name, "-"+likely[0]) },
			func(name string) bool { return strings.Contains("-"+name+"-", "-"+likely[0]+"-") },
		}
	}
	for _, fits := range tests {
		if found := xslices.Filter(all, func(x value) bool { return fits(nameOf(x)) }); len(found) == 1 {
			return found[0]
		}
	}
	if len(all) == 0 {
		v.failf("the manifest has no %s", what)
	} else {
		v.failf("the manifest has %s; choose the %s of this service, as in: manifest: {file: FILE, %s: %s}", phrase.List(xslices.Map(all, nameOf), "and"), what, key, nameOf(all[0]))
	}
	return value{}
}

// manifestReader reads one Deployment or StatefulSet. The fields that it does not know are named as not simulated.
type manifestReader struct {
	s               *Service
	own             func(key string) value
	key             value // manifest, in the file of the trial
	name, container string
	stateful        bool
}

// withoutEffect adds fields that cannot change the result of a trial, or that Trial's own keys stand for.
func withoutEffect(known fields, names string) fields {
	for name := range strings.FieldsSeq(names) {
		known[name] = nil
	}
	return known
}

func (m *manifestReader) read(workload value, resources []value) {
	s, spec := m.s, workload.get("spec")
	if !spec.given() {
		workload.failf("it has no spec")
		return
	}
	s.Strategy = new(defaultStrategy)
	if m.stateful {
		s.Strategy, s.StatefulSet, s.OrderedStart = &Strategy{MaxUnavailable: Share{N: 1}}, m.name, true
	}
	var replicas value
	for _, x := range resources {
		if kind := x.at("kind"); x.at("spec", "scaleTargetRef", "name") == m.name {
			replicas = x.get("spec").get(map[bool]string{true: "minReplicaCount", false: "minReplicas"}[kind == "ScaledObject"])
			workload.ignore("its " + kind)
		}
	}
	spec.fields("spec", withoutEffect(fields{
		"replicas":            func(v value) { replicas = v },
		"strategy":            func(v value) { s.Strategy = v.strategy() },
		"updateStrategy":      m.updateStrategy,
		"podManagementPolicy": func(v value) { s.OrderedStart = v.oneOf("OrderedReady", "Parallel") == "OrderedReady" },
		"minReadySeconds":     func(v value) { s.MinReady = v.seconds() },
		"template":            func(value) {},
	}, "selector revisionHistoryLimit serviceName progressDeadlineSeconds"))
	if !m.own("replicas").given() && !m.own("deploy").get("replicas").given() {
		s.Replicas = m.replicas(replicas)
	}
	if pod := spec.get("template").get("spec"); pod.given() {
		m.pod(pod)
	} else {
		spec.failf("it has no template with a spec")
	}
}

func (m *manifestReader) replicas(v value) int {
	if !v.given() {
		return 1
	}
	n := v.number(0, 1<<30)
	if n < 1 || n > mostMachines {
		m.key.failf("the manifest has %d replicas; give the service a number from 1 to %d, as in: replicas: 2", n, mostMachines)
	}
	return n
}

func (m *manifestReader) updateStrategy(v value) {
	v.fields("updateStrategy", fields{
		"type": func(v value) {
			if v.oneOf("RollingUpdate", "OnDelete") == "OnDelete" {
				v.ignore("OnDelete")
			}
		},
		"rollingUpdate": func(v value) {
			v.fields("rollingUpdate", fields{
				"maxUnavailable": func(v value) { m.s.Strategy.MaxUnavailable = v.share() },
				"partition": func(v value) {
					if v.number(0, 1<<30) > 0 {
						v.ignore("partition")
					}
				},
			})
		},
	})
}

// podGrace is the default of terminationGracePeriodSeconds.
const podGrace = 30

func (m *manifestReader) pod(v value) {
	var containers []value
	grace := v.child(&yaml.Node{Kind: yaml.ScalarNode, Value: fmt.Sprint(podGrace)})
	v.fields("the pod", withoutEffect(fields{
		"containers":                    func(v value) { v.items(func(v value) { containers = append(containers, v) }) },
		"terminationGracePeriodSeconds": func(v value) { grace = v },
	}, "restartPolicy serviceAccount serviceAccountName automountServiceAccountToken imagePullSecrets nodeSelector affinity tolerations "+
		"topologySpreadConstraints priorityClassName schedulerName dnsPolicy enableServiceLinks"))
	if !m.own("stop_grace_period").given() {
		m.s.Grace = max(grace.seconds(), 1)
	}
	nameOf := func(x value) string { return x.at("name") }
	chosen := m.key.choose("container", "container", containers, nameOf, m.container, m.s.Name, m.name, "app", "main")
	if v.r.err != nil {
		return
	}
	m.readContainer(chosen)
	for _, x := range containers {
		if x.Node != chosen.Node {
			v.ignore("the container " + nameOf(x))
		}
	}
}

func (m *manifestReader) readContainer(v value) {
	s := m.s
	s.namedPorts = map[string]int{}
	limits := func(v value) {
		v.fields("limits", fields{"memory": m.memory, "cpu": func(v value) { v.ignore("the CPU limit") }})
	}
	known := fields{
		"resources": func(v value) { v.fields("resources", fields{"limits": limits, "requests": nil}) },
		"ports": func(v value) {
			v.items(func(v value) {
				if port := v.get("containerPort"); port.given() && v.at("name") != "" {
					s.namedPorts[v.at("name")] = port.number(1, 65535)
				}
			})
		},
	}
	v.fields("the container", withoutEffect(known, "name image imagePullPolicy terminationMessagePath terminationMessagePolicy "+strings.Join(containerKeys, " ")))
	s.readContainerKeys(func(key string) value {
		if m.own(key).given() {
			return value{}
		}
		return v.get(key)
	})
}

func (m *manifestReader) memory(v value) {
	if m.own("mem_limit").given() || m.own("deploy").get("resources").get("limits").get("memory").given() {
		return
	}
	v.checkRendered()
	bytes := kubeyaml.Quantity(v.raw())
	if v.raw() != "0" && (bytes < leastMemoryLimit || bytes > 1<<60) {
		v.failf("%q is not a quantity of at least 6Mi; write one such as 256Mi or 1.5Gi", v.raw())
	}
	m.s.MemoryLimit = int64(bytes)
}

// mostIgnored limits the list in a note. A real manifest has fewer.
const mostIgnored = 50

// ignore names something of a manifest as not simulated.
func (v value) ignore(what string) {
	if len(*v.ignored) >= mostIgnored && !slices.Contains(*v.ignored, what) {
		what = "more"
	}
	*v.ignored = xslices.AppendNew(*v.ignored, what)
}
