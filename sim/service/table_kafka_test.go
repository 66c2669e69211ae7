package service

import (
	"fmt"
	"slices"
	"testing"

	"trial/faults"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

func TestEachRequestMeetsEachKindOfError(t *testing.T) {
	s, m := shop(AllFaults)
	m.Services[0].Requests = slices.Concat(decisive, frequent, starting, []string{"add-to-txn", "metadata", "find-coordinator", "list-offsets", "leave-group"})
	listed, short := map[string]bool{}, map[string]bool{}
	for _, x := range s.Situations(m, 1, false) {
		for _, f := range xslices.Filter(x.Round, faults.Fault.RefusesClient) {
			r, err := plan.RefusalOf(f)
			if err != nil || !x.Advisory && (r.Kind == plan.Unknown || r.Kind == plan.Unexpected) {
				t.Errorf("%s: %v must be possible, and required only if libraries survive it: %v", x.Name, f, err)
			}
			cell := fmt.Sprint(r.Name, r.Kind)
			listed[cell], short[cell] = true, short[cell] || x.Likely()
		}
	}
	for _, class := range m.Services[0].Requests {
		for kind := range plan.ErrorKinds {
			isMain := slices.Contains([]string{"produce", "fetch", "offset-commit"}, class) && kind != plan.Denied // deny has that kind
			if cell := fmt.Sprint(class, kind); len(plan.Errors(class, kind)) > 0 && (!listed[cell] || isMain && !short[cell]) {
				t.Errorf("%s does not meet %s", class, errorKinds[kind])
			}
		}
	}
}

func TestMarkersAreRequiredOnlyOfKnownLibrariesOrByTheDescription(t *testing.T) {
	for _, c := range []struct {
		library  string
		event    faults.Action
		advisory bool
	}{{"", Burst, true}, {"kgo", Burst, false}, {"", AbortedRecord, false}} {
		s, m := shop(AllFaults)
		s.Topics[0].Loaded = true
		m.Services[0].Library, m.Events = c.library, []faults.Action{Transactions, EndLoad, c.event}
		if list := like(s.Situations(m, 1, false), "app: its input ends with a transaction marker"); len(list) != 1 || list[0].Advisory != c.advisory {
			t.Errorf("%+v: %+v", c, list)
		}
	}
}

func TestTheErrorsOfARestartCanAllOccur(t *testing.T) {
	s, m := shop(AllFaults)
	v := &m.Services[0]
	v.Requests = append([]string{"produce", "list-offsets", "leave-group"}, starting...)
	packed := like(s.Situations(m, 1, false), "app: single errors for its work and its restart")[0]
	for _, f := range xslices.Filter(packed.Round, faults.Fault.RefusesClient) {
		isOptional := f.Class == "one-list-offsets" || f.Class == "one-leave-group"
		if isOptional || f.For <= v.beyondSession() {
			t.Errorf("%v may meet no request", f)
		}
	}
	v.ListsOffsets = true
	if list := like(s.Situations(m, 1, false), "app: an error for list-offsets at its restart"); len(list) != 1 || !list[0].Likely() {
		t.Errorf("a service that lists offsets at each start gets %v", list)
	}
}

func TestNoRowWaitsForAnErrorThatTheServiceCannotGet(t *testing.T) {
	s, m := shop(AllFaults)
	v := &m.Services[0]
	v.Requests = []string{"produce", "init-producer-id"}
	for _, safe := range []bool{true, false} {
		v.WeakAcks, v.Transactional = map[bool][]string{false: {"invoices"}}[safe], safe
		named := map[string]bool{}
		for _, x := range s.Situations(m, 1, false) {
			for _, f := range xslices.Filter(x.Round, faults.Fault.RefusesClient) {
				named[f.Error] = true
			}
		}
		if named["NOT_ENOUGH_REPLICAS_AFTER_APPEND"] != safe || named["NOT_COORDINATOR"] != safe || !named["COORDINATOR_LOAD_IN_PROGRESS"] {
			t.Errorf("with acks=all and transactions %v, the errors are %v", safe, named)
		}
	}
}
