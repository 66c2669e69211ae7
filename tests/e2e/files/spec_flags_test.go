package files

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/spec"
)

// withFlags returns in words what flags make of a file.
func withFlags(t *testing.T, file string, f spec.Flags) string {
	self, _ := os.Executable()
	name := filepath.Join(t.TempDir(), "trial.yaml")
	err := os.WriteFile(name, []byte(strings.ReplaceAll(file, "SELF", strconv.Quote(self))), 0o666)
	if err != nil {
		t.Fatal(err)
	}
	s, err := spec.ReadFile(name)
	if err == nil {
		err = f.Apply(s)
	}
	if err == nil {
		err = s.Complete()
	}
	if err != nil {
		return err.Error()
	}
	var parts []string
	for _, v := range s.Services {
		parts = append(parts, fmt.Sprintf("%s x%d %v port %d", v.Name, v.Replicas, v.Env, v.Port))
	}
	for _, l := range s.Loads {
		parts = append(parts, fmt.Sprintf("load %s %s at %v", l.Source(), l.Value, l.Rate))
	}
	for _, x := range s.Topics {
		parts = append(parts, fmt.Sprint(x.Name, "/", x.Partitions))
	}
	return fmt.Sprint(strings.Join(slices.Concat(parts, xslices.Map(s.Promises, (*spec.Promise).String), s.Notes), "; "), " loops=", s.AllowsCrashLoops)
}

func TestFlagsChangeTheValuesOfAFileOrAreRefusedByName(t *testing.T) {
	const (
		bare   = "services: {db: {command: [SELF]}, app: {command: [SELF], replicas: 3, environment: {A: old}, depends_on: [db]}}\n"
		loaded = bare + "topics: {orders: {partitions: 6}}\nload: {topic: orders, value: v, rate: 5}\n"
		whole  = loaded + "promises: [at-least-once: {from: orders, topic: invoices}, no-crash-loop]"
		two    = "services: {a: {command: [SELF]}, b: {command: [SELF]}}\nload: [{topic: x}, {topic: y}]\npromises: [once: {from: x, topic: p}, once: {from: y, topic: q}]"
	)
	for _, c := range []struct {
		file string
		spec.Flags
		want string
	}{
		{whole, spec.Flags{}, `db x1 \[\] .*app x3 \[A=old\].*load orders v at 5; orders/6; invoices/4; at-least-once from orders to invoices; no-crash-loop loops=false`},
		{bare, spec.Flags{In: []string{"orders"}, Out: "invoices"}, `load orders  at 10; .*; at-least-once from orders to invoices loops`},
		{bare, spec.Flags{In: []string{"orders"}}, `; same-result loops`},
		{whole, spec.Flags{In: []string{"other"}, Rate: 7}, `load other v at 7; .*at-least-once from other to invoices;`},
		{whole, spec.Flags{Value: "w", Partitions: 2}, `load orders w at 5; orders/2; invoices/2`},
		{whole, spec.Flags{Replicas: 1, Env: []string{"A=new", "B=b"}, Port: 80}, `db x1 \[\] port 0; app x1 \[A=new B=b\] port 80`},
		{whole, spec.Flags{Calls: "/charge"}, `at-least-once from orders to calls /charge; no-crash-loop`},
		{whole, spec.Flags{Promises: []string{"once"}, Unless: []string{"crashes"}}, `invoices/4; no-crash-loop; once from orders to invoices unless crashes loops`},
		{whole, spec.Flags{Promises: []string{"same-result"}}, `/6; no-crash-loop; same-result loops`},
		{whole, spec.Flags{Within: time.Minute}, `at-least-once from orders to invoices; no-crash-loop; within 1m0s from orders to invoices`},
		{whole, spec.Flags{Promises: []string{"no-crash-loop=false"}}, `to invoices loops=true`},
		{loaded + "promises: [no-crash-loop: false]", spec.Flags{}, `same-result loops=true`},
		{loaded, spec.Flags{Promises: []string{"no-endless-rebalancing"}, Unless: []string{"brokers"}}, `same-result unless brokers; no-endless-rebalancing`},
		{two, spec.Flags{In: []string{"x"}, Value: "w"}, `port 0; load x w at 10; .*; once from x to p; --in excludes the input of "once from y to q"`},
		{loaded + "promises: [linearizable: {unless: crashes}]", spec.Flags{}, `linearizable takes no settings, so it can't have unless`},
		{loaded, spec.Flags{By: "value"}, `^--by: it needs a per-record guarantee`},
		{loaded, spec.Flags{Within: time.Minute}, `^--within: `},
		{two, spec.Flags{Out: "z"}, `^--out: .*several outputs, p and q`},
		{two, spec.Flags{Value: "w"}, `^--value: .*its topic with --in`},
		{two, spec.Flags{Port: 80}, `^--port: a and b are under test`},
		{whole, spec.Flags{Promises: []string{"once=false"}}, `^--promise: omit once `},
	} {
		if got := withFlags(t, c.file, c.Flags); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%+v:\n%s\nwant %s", c.Flags, got, c.want)
		}
	}
}
