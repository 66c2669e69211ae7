package unittests_test

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/linux"
)

func TestWrongDescriptionsSayWhatIsRight(t *testing.T) {
	const node = "node: {start: x}\n"
	for text, want := range map[string]string{
		"":                                  "the smallest description is",
		"- a":                               "a mapping belongs here",
		"node: {":                           "line 1",
		node + "nodes: 3":                   "line 2: the file has no field nodes",
		"node: {strat: x}":                  "node has no field strat",
		node + "---\nlogs: own":             "line 3: a second document",
		"node: {stop: SIGINT}":              "start is missing",
		"node: {start: ' '}":                "start is missing",
		"node: {start: '{{.Rack}}'}":        "start: the command is empty for n1",
		node + "kafka: new":                 "kafka: ",
		node + "kafka: '0.10'":              "too old",
		node + "metadata: raft":             "none of kraft, zookeeper, requests",
		node + "metadata: kraft":            "needs logs: kafka",
		node + "metadata: zookeeper":        "needs the key zookeeper",
		node + "logs: mine":                 "neither kafka nor own",
		node + "max_brokers: -1":            "negative",
		"node: {start: x, port: 0}":         "not from 1 to 65535",
		"node: {start: x, format: y}":       "belong together",
		"node: {start: x, stop: HUP}":       "none of SIGTERM",
		"node: {start: x, ready: '('}":      "node: ready:",
		"node: {start: 'x {{.Prot}}'}":      "there is no value .Prot; there are .ID, .Host, .Port",
		"node: {start: 'x {{db.host}}'}":    "the host name of a service is its name",
		"node: {start: 'x {{.Port'}":        "unclosed action",
		"node: {start: x, files: {a/b: y}}": "a name has only letters",
	} {
		if _, err := brokers.ParseDescription(text, "/"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestDescriptionsAreRenderedForEachNode(t *testing.T) {
	d, err := brokers.ParseDescription("node: {start: 'x {{.Host}}:{{.Port}} {{.Data}}', files: {peers: '{{range .Nodes}}{{.ID}} {{end}}'}}", "/")
	if err != nil {
		t.Fatal(err)
	}
	l, err := d.Node.Render(brokers.ValuesOf(&plan.Plan{Brokers: 3}, 2))
	if err != nil || !slices.Equal(l.Start, []string{"/bin/sh", "-c", "exec x n2:9092 /var/lib/trial/0"}) || string(l.Files["/run/trial/peers"]) != "1 2 3 " {
		t.Errorf("%q, %v", l, err)
	}
}

func TestNamesOfEngines(t *testing.T) {
	for name, want := range map[string]bool{"kafka:4.4.0": true, "kafka:3.8.0,zookeeper=3,upgrade=kafka:3.9.0": true, "kafka:3.9.0,upgrade=x.yaml": false, "/opt/kafka": false} {
		if brokers.IsRelease(name) != want {
			t.Errorf("IsRelease(%q) is not %v", name, want)
		}
	}
	if err := linux.VirtualTime(); err != nil {
		t.Skip(err)
	}
	const kfake, serve = "../../../examples/engines/kfake.yaml", "../../../examples/engines/serve.yaml"
	for name, want := range map[string]string{
		"kafak":                     "write kafka:VERSION",
		"kafka:0.11.0":              "too old",
		"kafka:4.4.0,zookeeper":     "cannot use ZooKeeper",
		"kafka:3.9.0,zookeeper=2":   "no option of an engine",
		kfake + ",upgrade":          "no option of an engine",
		kfake + ",zookeeper=3":      "does not use ZooKeeper",
		kfake + ",upgrade=" + serve: "one cannot replace the other",
	} {
		if _, err := brokers.Load(name, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
}

func TestAnEndlessTemplateIsRefused(t *testing.T) {
	for _, body := range []string{"", "some text"} {
		_, err := brokers.ParseDescription("node: {start: 'x {{range 2000000000}}"+body+"{{end}}'}", "/")
		if !errors.Is(err, brokers.ErrEndless) {
			t.Errorf("%q: %v", body, err)
		}
	}
}
