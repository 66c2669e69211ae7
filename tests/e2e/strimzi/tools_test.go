package strimzi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/file/kubeyaml"
	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

const plainFiles = kafkaYAML + `    version: 4.3.0
    listeners: [{name: plain, port: 9092, type: internal, tls: false}]
    config:
      message.max.bytes: 10485760
      min.insync.replicas: 2
      unclean.leader.election.enable: false
` + poolYAML + topicYAML + `  partitions: 10
  config:
    retention.ms: 604800000
    cleanup.policy: compact,delete
`

func edited(t *testing.T, pairs ...string) string {
	t.Helper()
	text := plainFiles
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			t.Fatalf("the file does not contain %q", pairs[i])
		}
		text = strings.Replace(text, pairs[i], pairs[i+1], 1)
	}
	return text
}

func loadOne(t *testing.T, text string) *strimzi.Cluster {
	t.Helper()
	c, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// asJSON prints one object after the other, as jq does. JSON has no order of keys, so the text is built
// from the nodes.
func asJSON(t *testing.T, text string) string {
	var print func(n *yaml.Node) string
	print = func(n *yaml.Node) string {
		var parts []string
		for i, c := range n.Content {
			if n.Kind == yaml.MappingNode && i%2 == 1 {
				parts[i/2] += ":" + print(c)
			} else {
				parts = append(parts, print(c))
			}
		}
		switch {
		case n.Kind == yaml.MappingNode:
			return "{" + strings.Join(parts, ",") + "}"
		case n.Kind == yaml.SequenceNode:
			return "[" + strings.Join(parts, ",") + "]"
		case n.Tag == "!!str":
			return fmt.Sprintf("%q", n.Value)
		}
		return n.Value
	}
	docs, _ := kubeyaml.Documents(text)
	var out bytes.Buffer
	for _, n := range docs {
		line := strings.Replace(print(n), `"metadata":{`, `"metadata":{"annotations":{"a":"\ud83d\ude00\/"},"creationTimestamp":null,`, 1)
		if err := json.Indent(&out, []byte(line+"\n"), "", "\t"); err != nil {
			t.Fatal(err)
		}
	}
	return out.String()
}

func TestFilesOfToolsDescribeTheSameCluster(t *testing.T) {
	want := loadOne(t, plainFiles)
	for _, c := range []struct{ name, text string }{
		{"numbers of Helm", edited(t, "10485760", "1.048576e+07", "604800000", "6.048e+08", "partitions: 10", "partitions: 1e+01", "replicas: 3", "replicas: 3.0")},
		{"YAML 1.1", edited(t, "10485760", "0xA00000", "partitions: 10", "partitions: 012", "enable: false", "enable: N", "tls: false", "tls: off")},
		{"spaces in values", edited(t, "10485760", `" 10485760 "`, "compact,delete", "compact, delete", "604800000", "|\n      604800000")},
		{"a key twice", edited(t, "replicas: 2\n", "replicas: 2\n      min.insync.replicas: 2\n")},
		{"empty blocks", edited(t, "  name: k\n", "  name: k\n  namespace:\n  labels:\n  annotations:\n", "    version:", "    rack:\n    resources:\n    version:", "  partitions:", "  replicas:\n  partitions:")},
		{"empty documents", "---\n# Source: a.yaml\n---\n{}\n---\napiVersion: v1\nkind: List\nitems:\n---\n" + plainFiles + "...\n"},
		{"v1beta1", strings.ReplaceAll(edited(t, "[{name: plain, port: 9092, type: internal, tls: false}]", "{plain: {}}"), "io/v1\n", "io/v1beta1\n")},
		{"joined files of Windows", "\ufeff# caf\xe9\r\n" + strings.ReplaceAll(plainFiles, "---\n", "\ufeff---\r\n")},
		{"braces for other programs", edited(t, "  name: k\n", "  name: k\n  annotations: {alert: '{{ $labels.pod }}'} # {{ .Values.x }}\n")},
		{"JSON objects in a row", asJSON(t, edited(t, "604800000", "6.048e+08"))},
	} {
		t.Run(c.name, func(t *testing.T) {
			if d := cmp.Diff(want, loadOne(t, c.text), exported); d != "" {
				t.Errorf("-want +got:\n%s", d)
			}
		})
	}
}

func TestWhatKubernetesAcceptsIsNoError(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"replicas: 2\n", "replicas: 2\n      min.insync.replicas: 3\n",
			"min.insync.replicas=3 [spec.kafka.config.min.insync.replicas is set twice; the one in k.yaml:12 counts] []"},
		{"replicas: 2\n", "replicas: ${env:ISR}\n      config.providers: env\n      config.providers.env.class: a.B\n",
			"min.insync.replicas=default [min.insync.replicas comes from a config provider (${env:ISR}), so its value is unknown;"},
		{"replicas: 2\n", "replicas: 2\n      opa.authorizer.url: ${secrets:ns/opa:url}\n", "[] [spec.kafka.config.opa.authorizer.url (unknown to Kafka, perhaps of a plug-in)]"},
		{"replicas: 2\n", "replicas: 2\n      retention.ms: 2\n", "retention.ms is a config of topics, which brokers ignore; their default for it is log.retention.ms"},
		{"    retention.ms:", "    message.format.version: 3.0-IV1\n    retention.ms:", "KafkaTopic spec.config.message.format.version (removed in Kafka 4.0)"},
		{"delete\n", "delete\n" + strings.TrimSuffix(strings.Replace(topicYAML, "name: t", "name: u", 1), "spec:\n"), "{u 1 1 []"},
		{"[{name: plain, port: 9092, type: internal, tls: false}]", "{tls: {authentication: {type: tls}}, external: {type: nodeport, tls: false}}",
			"[{tls 9093 internal true false tls [{ssl.client.auth required}] } {external 9094 nodeport false false  [] }]"},
		{"delete\n", "delete\n---\nkind: Kustomization\nresources: [k.yaml]\n", "k.yaml was not applied"},
	} {
		x := loadOne(t, edited(t, c.old, c.new))
		minISR := "default"
		if s := xslices.Find(x.Settings, func(s *plan.Setting) bool { return s.Key == "min.insync.replicas" }); s != nil {
			minISR = s.Value
		}
		got := fmt.Sprint("min.insync.replicas=", minISR, " ", x.Notes, x.Ignored, x.Topics, x.Listeners)
		if !strings.Contains(got, c.want) {
			t.Errorf("%q:\ngot  %s\nwant %s", c.new, got, c.want)
		}
	}
}

func TestFilesThatNeedAToolNameIt(t *testing.T) {
	const helm, variables = "this is a template, as of Helm or Jinja; render it first", "this is a template with variables; render it first"
	for _, c := range []struct{ file, text, want string }{
		{"k.yaml", "{{- if .Values.on }}\n" + plainFiles + "{{- end }}\n", "k.yaml:1: " + helm},
		{"k.yaml", edited(t, "name: k", "name: {{ .Release.Name }}"), "k.yaml:4: " + helm},
		{"k.yaml", edited(t, "name: k", "name: {{ .Release.Name }}-kafka"), "k.yaml:4: " + helm},
		{"k.yaml", edited(t, "name: k", `name: "{{ include "name" . }}"`), "k.yaml:4: " + helm},
		{"k.yaml", edited(t, "cluster: k", `cluster: "{{ name }}"`), "k.yaml:19: " + helm},
		{"k.yaml", "{% for t in topics %}\n" + plainFiles, "k.yaml:1: this is a template; render it first"},
		{"k.yaml", edited(t, "replicas: 3", "replicas: ${NODES}"), "k.yaml:21: " + variables},
		{"k.yaml", edited(t, "replicas: 2", "replicas: ${ISR:-2}"), "k.yaml:11: " + variables},
		{"k.yaml", "kind: Template\nobjects: []\n", "oc process"},
		{"chart/Chart.yaml", "apiVersion: v2\nname: kafka\n", "this is a Helm chart; render it first"},
		{"kustomization.yaml", "patches: [{path: a.yaml}]\n---\n" + plainFiles, "kustomization.yaml:1: Kustomize changes the resources (patches); render it first"},
		{"kustomization.yaml", "resources: [../base]\n", "there is no Kafka resource\nkustomization.yaml: the Kustomization was not applied; render it first"},
		{"k.yaml", edited(t, "604800000", `"6.048e+08"`), "unless the template converts them with int64"},
		{"k.yaml", edited(t, "604800000", "${env:MS}"), "config providers apply only to the configs of nodes"},
		{"k.yaml", asJSON(t, edited(t, "4.3.0", "newest")), `k.yaml:13: spec.kafka.version is "newest"`},
	} {
		if _, err := strimzi.Load(strimzi.File{Name: c.file, Data: []byte(c.text)}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got  %v\nwant %s", err, c.want)
		}
	}
}

func TestFilesAboveTheLimitsAreRefused(t *testing.T) {
	bomb := "a0: &a0 [" + strings.Repeat("x", 3200) + "]\n"
	for i := 1; i < 30; i++ {
		bomb += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i, i-1)
	}
	clusters := ""
	for i := range 101 {
		clusters += strings.Replace(kafkaYAML, "name: k", fmt.Sprint("name: k", i), 1) + "---\n"
	}
	for _, c := range []struct{ text, want string }{
		{strings.Repeat(" ", strimzi.MaxBytes+1), "the limit for all Strimzi files together is 32 MiB"},
		{"[" + strings.Repeat("a,", kubeyaml.MostValues) + "]", "the limit for all Strimzi files together is 1500000 values"},
		{bomb, "repeats too much"},
		{strings.Repeat("[", 200) + strings.Repeat("]", 200), "nested too deeply"},
		{strings.Repeat(`{"a":`, 200) + "1" + strings.Repeat("}", 200), "nested too deeply"},
		{"a: &a {apiVersion: v1, kind: Pod}\nkind: List\nitems: [{kind: List, items: &b [" + strings.Repeat("*a,", 11_000) + "]}, {kind: List, items: *b}]", "too many resources"},
		{edited(t, "[controller, broker]", "["+strings.Repeat("broker,", 20_001)+"]"), "spec.roles has too many entries"},
		{clusters, "too many Kafka resources"},
		{strings.Repeat("a\n---\n", 60), "and 10 more errors"},
	} {
		if _, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(c.text)}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got  %.200v\nwant %s", err, c.want)
		}
	}
}
