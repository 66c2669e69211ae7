package files

import (
	"cmp"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/linux"
	"trial/sim/service/spec"
)

// rendered is in the style of helm template.
const rendered = `---
# Source: shop/templates/configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: alerts}
data: {text: "{{ $labels.pod }} is down"}
---
# Source: shop/templates/empty.yaml
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: prod-shop-app
  labels: {a: b, a: c}
spec:
  replicas: 5
  minReadySeconds: 7
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 25%, maxUnavailable: "30%"}
  template:
    spec:
      securityContext: {}
      terminationGracePeriodSeconds: 45
      initContainers: [{name: migrate}]
      containers:
        - {name: envoy, livenessProbe: {tcpSocket: {port: 1}}}
        - name: app
          imagePullPolicy: Always
          imagePullPolicy: Never
          env: [{name: A, value: b}]
          livenessProbe:
            httpGet: {path: "live?x=1", port: http, scheme: HTTP, httpHeaders: [{name: X-Probe, value: "yes"}]}
            initialDelaySeconds: 15
            failureThreshold: 5
          readinessProbe: {grpc: {port: 9090, service: shop}, successThreshold: 2}
          startupProbe: null
          ports: [{name: http, containerPort: 8080, protocol: TCP}]
          lifecycle: {preStop: {exec: {command: [sh, -c, "sleep $(WAIT); echo $(date) $HOME"]}}}
          resources:
            limits: {cpu: 500m, memory: 1.5Gi}
            requests: {memory: 64Mi}
---
{kind: List, items: [{kind: StatefulSet, metadata: {name: prod-shop-store}, spec: {template: {spec: {containers: [{name: c}]}}}}]}
`

func strategyOf(v *spec.Service) linux.Strategy {
	return new(spec.Spec).Program(v, nil, false, nil).Strategy
}

func TestAManifestGivesItsFacts(t *testing.T) {
	v, notes := readService(t, "command: app\nenvironment: {WAIT: 5}\nmanifest: k8s.yaml", "k8s.yaml", strings.ReplaceAll(rendered, "\n", "\r\n"))
	want := linux.Probes{
		Liveness: &linux.Probe{Action: linux.Action{Kind: linux.HTTPAction, Port: 8080, Path: "/live?x=1", Headers: map[string][]string{"X-Probe": {"yes"}}},
			InitialDelay: 15 * time.Second, Failures: 5},
		Readiness: &linux.Probe{Action: linux.Action{Kind: linux.GRPCAction, Port: 9090, Path: "shop"}, Successes: 2},
		PreStop:   &linux.Action{Kind: linux.ExecAction, Command: []string{"sh", "-c", "sleep {{$WAIT}}; echo $(date) $HOME"}},
	}
	if !reflect.DeepEqual(v.Probes, want) || v.Replicas != 5 || v.Grace != 45*time.Second || v.MemoryLimit != 3<<29 {
		t.Errorf("%+v with %+v, %+v and %+v", v, v.Probes.Liveness, v.Probes.Readiness, v.Probes.PreStop)
	}
	if got := strategyOf(v); got != (linux.Strategy{MaxSurge: 2, MaxUnavailable: 1, Overlaps: true, MinReady: 7 * time.Second}) {
		t.Errorf("%+v", got)
	}
	if len(notes) != 1 || !strings.HasSuffix(notes[0], "k8s.yaml:10: in the Deployment prod-shop-app, Trial does not simulate initContainers, env, the CPU limit and the container envoy") {
		t.Error(notes)
	}
	v, _ = readService(t, "command: app\nmanifest: {file: k8s.yaml, name: prod-shop-store}", "k8s.yaml", rendered)
	if got := strategyOf(v); got != (linux.Strategy{MaxUnavailable: 1, LastFirst: true, OrderedStart: true}) || v.Replicas != 1 || v.Grace != 30*time.Second {
		t.Errorf("the StatefulSet has %+v, %d replicas and %v", got, v.Replicas, v.Grace)
	}
}

func TestKeysHavePriorityOverAManifest(t *testing.T) {
	v, _ := readService(t, "command: app\nmanifest: k8s.yaml\nreplicas: 2\nmem_limit: 64m\nstop_grace_period: 3s\nstrategy: Recreate\nlifecycle: false\n"+
		"livenessProbe: false\nreadinessProbe: {tcpSocket: {port: http}}\nprevious: {readinessProbe: false}", "k8s.yaml", rendered)
	if !reflect.DeepEqual(v.Probes, linux.Probes{Readiness: &linux.Probe{Action: linux.Action{Kind: linux.TCPAction, Port: 8080}}}) ||
		v.Replicas != 2 || v.MemoryLimit != 64<<20 || v.Grace != 3*time.Second || !v.Strategy.Recreate || v.Previous.Probes.Readiness != nil {
		t.Errorf("%+v", v)
	}
}

func TestWrongManifestsAndProbesGetAdvice(t *testing.T) {
	edited := func(old, text string) string { return strings.Replace(rendered, old, text, 1) }
	for _, c := range []struct{ keys, manifest, want string }{
		{"manifest: k8s.yaml", edited("replicas: 5", "replicas: {{ .Values.n }}"), "k8s.yaml:16: this is a template, as of Helm"},
		{"manifest: k8s.yaml", edited("  replicas: 5", "  {{- if .Values.n }}"), "helm template"},
		{"manifest: k8s.yaml", edited("1.5Gi", "${MEMORY}"), "envsubst"},
		{"manifest: k8s.yaml", edited("1.5Gi", "512m"), "such as 256Mi"},
		{"manifest: k8s.yaml", edited("replicas: 5", "replicas: 0"), "replicas: 2"},
		{"manifest: k8s.yaml", edited("port: http", "port: web"), `no port with the name "web"`},
		{"manifest: k8s.yaml", edited("prod-shop-app", "api"), "has api and prod-shop-store; choose"},
		{"manifest: k8s.yaml", edited("name: app\n", "name: web\n"), "container: envoy"},
		{"manifest: k8s.yaml", "kind: Kustomization\nresources: [a.yaml]", "kubectl kustomize"},
		{"manifest: k8s.yaml", "&a {kind: List, items: [*a]}", "no Deployment or StatefulSet"},
		{"manifest: k8s.yaml", "kind: Deployment", "no spec"},
		{"manifest: k8s.yaml", "some text\n---\n[1]", "no Deployment or StatefulSet"},
		{"manifest: none.yaml", "", "none.yaml"},
		{"livenessProbe: {periodSeconds: 5}", "", "needs exec, httpGet"},
		{"livenessProbe: {tcpSocket: {port: 1}, periodSecond: 5}", "", "did you mean periodSeconds"},
		{"livenessProbe: {tcpSocket: {port: 1}, grpc: {port: 1}}", "", "keep one"},
		{"livenessProbe: {tcpSocket: {port: 1}, successThreshold: 2}", "", "must be 1"},
		{"livenessProbe: true", "", "healthcheck or false"},
		{"strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 0%}}", "", "both be 0"},
		{"previous: old.jar", "", "previous: {image"},
	} {
		if _, err := readTrial(t, withService("command: app\n"+c.keys), "k8s.yaml", c.manifest); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.keys, err, c.want)
		}
	}
}

func TestAHealthCheckIsAProbeOnlyIfTheUserSaysSo(t *testing.T) {
	const health = "healthcheck: {test: 'true', interval: 5s, start_period: 15s}"
	s, err := completeTrial(t, "  a: {command: SELF, "+health+"}\n  b: {command: SELF, livenessProbe: healthcheck, "+health+"}")
	if err != nil {
		t.Fatal(err)
	}
	want := &linux.Probe{Action: linux.Action{Kind: linux.ExecAction, Command: []string{"sh", "-c", "true"}}, InitialDelay: 15 * time.Second, Period: 5 * time.Second,
		Timeout: 30 * time.Second, Failures: 3}
	if s.Service("a").IsPod() || !reflect.DeepEqual(s.Service("b").Probes.Liveness, want) {
		t.Errorf("%+v and %+v", s.Service("a").Probes, s.Service("b").Probes.Liveness)
	}
}

func TestAPreviousReleaseHasOnlyItsDifferencesAndKeepsItsSecrets(t *testing.T) {
	s, err := completeTrial(t, "  app: {command: SELF, environment: {A: 1, B: 1}, previous: {environment: {B: 0, OLD_PASSWORD: hunter22}}}")
	if err != nil {
		t.Fatal(err)
	}
	v := s.Service("app")
	if p := v.Previous; !slices.Equal(p.Env, []string{"A=1", "B=0", "OLD_PASSWORD=hunter22"}) || !slices.Equal(p.Command, v.Command) || len(v.Env) != 2 {
		t.Errorf("%+v", p)
	}
	if recorded := s.RecordVariables(2); s.Hide("hunter22") == "hunter22" || recorded["previous.OLD_PASSWORD"] != spec.NotRecorded || recorded["previous.B"] == recorded["B"] {
		t.Errorf("%s, and the record has %v", s.Hide("hunter22"), recorded)
	}
}

func TestTheFlagPreviousHasVariablesAndACommand(t *testing.T) {
	self, _ := os.Executable()
	for line, want := range map[string]string{"RELEASE=1": self + " RELEASE=1", `A="b c" sleep --x=1`: "sleep --x=1 A=b c", "sleep": "sleep"} {
		s, _ := spec.OfCommand([]string{self})
		err := cmp.Or((&spec.Flags{Previous: line, In: []string{"orders"}}).Apply(s), s.Complete())
		if p := s.Services[0].Previous; err != nil || strings.Join(slices.Concat(p.Command, p.Env), " ") != want {
			t.Errorf("%s: %v, %+v", line, err, p)
		}
	}
}
