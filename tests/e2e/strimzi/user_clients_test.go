package strimzi

import (
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
)

// changedShop returns the secure shop with these replacements in its file.
func changedShop(t *testing.T, oldnew ...string) *strimzi.Cluster {
	t.Helper()
	f := read(t, "shop-secure.yaml")[0]
	c, err := strimzi.Load(strimzi.File{Name: f.Name, Data: []byte(strings.NewReplacer(oldnew...).Replace(string(f.Data)))})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

const auditorDenied = "auditor, as consumer of invoices in the group auditor, was denied with GROUP_AUTHORIZATION_FAILED"

func TestClientsRunAsTheUsersOfTheFiles(t *testing.T) {
	c := changedShop(t, "producerByteRate: 1048576", "producerByteRate: 200", "[Write]", "[Write]\n        host: 10.1.2.3", "name: admin", "name: trial", "CN=admin", "CN=trial")
	a := ask(t, c, "node-restart-leader", 1)
	got := textsOf(a.Restricted)
	if a.Word != strimzi.Survives || a.Write.Length() < 1e9 || len(got) != 2 || !strings.HasPrefix(got[0], "checkout, as producer to orders, was throttled for") || got[1] != auditorDenied {
		t.Errorf("%s (%s), no writes for %v; restricted: %q", a.Word, a.Reason, a.Write.Length(), got)
	}
	if strings.Contains(a.Plan.String(), "only-an-example") {
		t.Error("the plan has the password of a Secret")
	}
}

func without(all, some []string) []string {
	return xslices.Filter(all, func(x string) bool { return !slices.Contains(some, x) })
}

func TestAnUpdateChangesPermissions(t *testing.T) {
	const checkoutDenied = "checkout, as producer to orders, was denied with SASL_AUTHENTICATION_FAILED and TOPIC_AUTHORIZATION_FAILED"
	moved := []string{"orders}\n        operations: [Write]", "invoices}\n        operations: [Write]", "only-an-example", "another"}
	for _, x := range []struct {
		name       string
		from, to   *strimzi.Cluster
		rolls      bool
		lines      []string
		restricted []string
	}{
		{"rules", changedShop(t), changedShop(t, moved...), false,
			[]string{"ACL removed at run time: allow checkout write topic orders", "checkout may no longer write orders", "checkout may now write invoices"},
			[]string{checkoutDenied, auditorDenied}},
		{"super users", changedShop(t), changedShop(t, "[CN=admin]", "[CN=billing]"), true,
			[]string{"spec.kafka.authorization changes: the nodes are restarted", "admin may no longer read orders and invoices"},
			[]string{auditorDenied, "CN=admin, as producer to orders, was denied with TOPIC_AUTHORIZATION_FAILED"}},
	} {
		ch, err := x.from.Update(x.to, 3)
		if err != nil {
			t.Fatal(err)
		}
		if missing := without(x.lines, ch.Lines()); len(missing) > 0 || ch.Rolls != x.rolls || ch.Nothing() {
			t.Errorf("%s: rolls %v, and %q lacks %q", x.name, ch.Rolls, ch.Lines(), missing)
		}
		p, err := x.from.Plan(ch.Question(), 1, 3)
		if err == nil {
			p, err = plan.ParsePlan(p.String())
		}
		if err != nil {
			t.Fatal(err)
		}
		a := x.from.Judge(ch.Question(), []run.Result{run.Run(p, ch.Question().RunOptions(&p))})
		got := textsOf(a.Restricted)
		if a.Word != strimzi.Survives || len(without(x.restricted, got)) > 0 || slices.ContainsFunc(got, func(s string) bool {
			return strings.Contains(s, "billing") || strings.Contains(s, "checkout, as producer to invoices")
		}) {
			t.Errorf("%s: %s (%s); restricted: %q", x.name, a.Word, a.Reason, got)
		}
	}
}

func TestFilesWithoutUsersKeepThem(t *testing.T) {
	c, to := changedShop(t), changedShop(t)
	to.Users = nil
	if ch, err := c.Update(to, 3); err != nil || !ch.Nothing() {
		t.Errorf("%v, %+v", err, ch)
	}
}
