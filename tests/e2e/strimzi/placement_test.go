package strimzi

import (
	"strings"
	"testing"

	"trial/sim/strimzi"
)

const requiredRule = "requiredDuringSchedulingIgnoredDuringExecution"

func affinity(terms string) string {
	return "template: {pod: {affinity: {nodeAffinity: {" + requiredRule + ": {nodeSelectorTerms: [" + terms + "]}}}}}"
}

func zoneTerm(operator, values string) string {
	return "{matchExpressions: [{key: disk, operator: Exists}, {key: topology.kubernetes.io/zone, operator: " + operator + ", values: [" + values + "]}]}"
}

func pinned(zones string) string { return affinity(zoneTerm("In", zones)) }

func spreadBy(labels, when string) string {
	return "template: {pod: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: " + when +
		", labelSelector: {matchLabels: {" + labels + "}}}]}}"
}

func TestPodsRunWhereTheFilesAllow(t *testing.T) {
	const free, counted = "Nothing in the files ensures", "machines for the pods in 3 zones"
	for _, x := range []struct {
		name, kafka    string
		pools          []string
		zones, assumed string
	}{
		{"a pool in each zone", "", []string{poolOf("a", bothRoles, 1, pinned("z")), poolOf("b", bothRoles, 1, pinned("x")), poolOf("c", bothRoles, 1, pinned("w"))},
			"a (w): n3, b (x): n2, c (z): n1", ""},
		{"one zone", "", []string{poolOf("a", bothRoles, 3, pinned("x"))}, "a (x): n1 n2 n3", ""},
		{"two terms", "", []string{poolOf("a", bothRoles, 3, affinity(zoneTerm("In", "x")+", "+zoneTerm("In", "z")))}, "a (x): n1 n3, b (z): n2", free},
		{"more zones than asked for", "", []string{poolOf("a", bothRoles, 4, pinned("u, v, w, x"))}, "a (u): n1, b (v): n2, c (w): n3, d (x): n4", free},
		{"not in", "", []string{poolOf("a", bothRoles, 3, affinity(zoneTerm("NotIn", "x")))}, "b: n1 n3, c: n2", free},
		{"node selector", "", []string{poolOf("a", bothRoles, 2, "template: {pod: {nodeSelector: {failure-domain.beta.kubernetes.io/zone: x}}}")}, "a (x): n1 n2", ""},
		{"selector of volumes", "", []string{strings.Replace(threeNodes, "10G", "10G, selector: {topology.kubernetes.io/zone: x}", 1)}, "a (x): n1 n2 n3", ""},
		{"the template of spec.kafka", "    " + pinned("x") + "\n", []string{poolOf("a", "controller", 2, ""), poolOf("b", "broker", 2, "template: {pod: {}}")},
			"a (x): n1 n2 n3, b: n4", free},
		{"small pools", "", []string{poolOf("a", bothRoles, 1, ""), poolOf("b", bothRoles, 1, ""), poolOf("c", bothRoles, 1, pinned("x"))}, "a (x): n3, b: n1, c: n2", free},
		{"spread", "", []string{poolOf("a", bothRoles, 3, spreadBy("strimzi.io/pool-name: a", "DoNotSchedule"))}, "a: n1, b: n2, c: n3", counted},
		{"only a wish", "", []string{poolOf("a", bothRoles, 3, spreadBy("strimzi.io/pool-name: a", "ScheduleAnyway"))}, "a: n1, b: n2, c: n3", free},
		{"other pods are spread", "", []string{poolOf("a", bothRoles, 3, spreadBy("app: other", "DoNotSchedule"))}, "a: n1, b: n2, c: n3", free},
		{"both roles are counted together", "    " + spreadBy("strimzi.io/name: k-kafka", "DoNotSchedule") + "\n",
			[]string{poolOf("a", "controller", 3, ""), poolOf("b", "broker", 3, "")}, "a: n1 n4, b: n2 n5, c: n3 n6", free},
	} {
		c := filesOf(t, x.kafka, x.pools...)
		lines := c.Lines(3)
		if got := lines[len(lines)-1]; !strings.HasPrefix(got, "zones "+x.zones+";") {
			t.Errorf("%s: %s, want %s", x.name, got, x.zones)
		}
		if got := assumedFor(t, c, "zone-loss-"+x.zones[:1])["zones"].Text; !strings.Contains(got, x.assumed) || (got == "") != (x.assumed == "") {
			t.Errorf("%s: assumed %q, want %q", x.name, got, x.assumed)
		}
	}
}

func TestRacksOfMachinesAreNoZones(t *testing.T) {
	if c := filesOf(t, "    rack: {topologyKey: kubernetes.io/hostname}\n", threeNodes); c.Rack {
		t.Error("replicas would be spread over the zones")
	}
}

func TestPodsWithoutAZoneAreAnError(t *testing.T) {
	text := kafkaYAML + "    version: 4.3.0\n" + strings.Replace(poolOf("a", bothRoles, 3, pinned("x")), "10G", "10G, selector: {topology.kubernetes.io/zone: z}", 1)
	if _, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(text)}); err == nil || !strings.Contains(err.Error(), "no zone meets all rules") {
		t.Error(err)
	}
}
