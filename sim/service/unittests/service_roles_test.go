package unittests_test

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func TestFaultsFollowTheRolesOfBrokers(t *testing.T) {
	group, a, b, c := service.Role{Name: "the coordinator", Coordinates: true}, service.Role{Name: "leader a"}, service.Role{Name: "leader b"}, service.Role{Name: "leader c"}
	was := service.Roles{"n1": {group, a, b}, "n2": {c}, "n3": nil}
	for name, x := range map[string]struct {
		now          service.Roles
		faults, want string
		remarks      []string
	}{
		"equal": {was, "1s kill n1 for 1s", "1s kill n1 for 1s", []string{""}},
		"swapped": {service.Roles{"n1": {c}, "n2": {group, a, b}, "n3": nil}, "1s cut n1 | n2 for 1s / 2s kill leader of n1-0 for 1s", "1s cut n2 | n1 for 1s / 2s kill leader of n1-0 for 1s",
			[]string{"n2 gets the faults of n1, because it has the same roles here", "n1 gets the faults of n2, because it has the same roles here"}},
		"the coordinator counts most": {service.Roles{"n1": {a, b}, "n2": nil, "n3": {group, c}}, "1s kill n1 for 1s", "1s kill n3 for 1s",
			[]string{"n3 gets the faults of n1, because it has the most similar roles here; it is not leader a or leader b, and is also leader c"}},
		"no better one": {service.Roles{"n1": {group, a}, "n2": {b, c}, "n3": nil}, "1s kill n1 for 1s", "1s kill n1 for 1s", []string{"n1 has other roles here: it is not leader b"}},
		"all brokers":   {service.Roles{"n1": nil, "n2": nil, "n3": nil}, "1s kill n1, n2, n3 for 1s", "1s kill n1, n2, n3 for 1s", nil},
		"no broker":     {service.Roles{"n1": nil, "n2": nil, "n3": nil}, "1s kill app-1 for 1s", "1s kill app-1 for 1s", nil},
	} {
		given, err := service.ParseSchedule(x.faults, func(string, faults.Fault) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		got, standIns, err := given.Recast(was, x.now, nil)
		if remarks := xslices.Map(standIns, service.StandIn.Remark); err != nil || got.String() != x.want || !slices.Equal(remarks, x.remarks) {
			t.Errorf("%s: %v, %q, %v", name, got, remarks, err)
		}
	}
}

func TestASecondCastHitsTheOtherCoordinator(t *testing.T) {
	group, transactions := service.Role{Name: "group", Coordinates: true}, service.Role{Name: "transactions", Coordinates: true}
	was, now := service.Roles{"n1": {group, transactions}, "n2": nil, "n3": nil}, service.Roles{"n1": nil, "n2": {group}, "n3": {transactions}}
	given := service.Schedule{{{Action: faults.Kill, Left: []faults.Target{{Node: "n1"}}, For: clock.Second}}}
	_, first, _ := given.Recast(was, now, nil)
	_, second, _ := given.Recast(was, now, first)
	if first[0].Broker != "n2" || !first[0].LacksCoordinator() || second[0].Broker != "n3" {
		t.Errorf("%+v, and then %+v", first, second)
	}
}
