package main_test

import (
	"os"
	"reflect"
	"testing"

	"trial/cmd/simrun/internal/operator"
	"trial/cmd/simrun/internal/planfile"
	"trial/host/serve"
	"trial/sim/strimzi"
)

func TestBrokersGetPortsOfTheirOwn(t *testing.T) {
	for want, ports := range map[int][]int{1: {9092, 9192}, 2: {9092, 9093}, 3: {9092, 9093, 9094}} {
		if got := operator.PortStep(ports, 3); got != want {
			t.Errorf("ports %v: step %d, want %d", ports, got, want)
		}
	}
}

func TestPasswordsStayAndTheConfigOverridesTheFiles(t *testing.T) {
	files, err := planfile.Strimzi(nil, "--cluster", []string{"../../sim/strimzi/testdata/shop-secure.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	apply := func(data string) (*operator.Operator, serve.Config) {
		c, err := strimzi.Load(files...)
		if err != nil {
			t.Fatal(err)
		}
		cfg := serve.Config{Data: data, Settings: map[string]string{"min.insync.replicas": "1"}}
		o, err := operator.Apply(c, 3, "", &cfg)
		if err != nil {
			t.Fatal(err)
		}
		o.Close()
		return o, cfg
	}
	data := t.TempDir()
	_, first := apply(data)
	if first.Brokers != 3 || first.Settings["min.insync.replicas"] != "1" || len(first.Users) == 0 || len(first.ACLs) == 0 {
		t.Errorf("%+v", first)
	}
	if _, second := apply(data); !reflect.DeepEqual(first.Users, second.Users) {
		t.Error("the second start has other passwords")
	}
	o, other := apply("")
	if _, err := os.Stat(o.Secrets()); o.Secrets() == "" || err == nil || reflect.DeepEqual(first.Users, other.Users) {
		t.Errorf("without data the secrets must be new, and %q must be removed", o.Secrets())
	}
}
