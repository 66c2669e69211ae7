package unittests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/service"
)

// The classes of requests that a service may send during its work, when it starts, and only after faults.
var (
	workClasses = strings.Fields(`produce offset-commit end-txn share-acknowledge fetch share-fetch txn-offsets add-offsets-to-txn
		group-heartbeat consumer-group-heartbeat share-group-heartbeat`)
	startClasses    = []string{"join-group", "sync-group", "offset-fetch", "init-producer-id"}
	recoveryClasses = []string{"leave-group", "offset-for-leader-epoch"}
)

const javaLibrary = "apache-kafka-java"

func withName(list []service.Situation, name string) []service.Situation {
	return xslices.Filter(list, func(x service.Situation) bool { return x.Name == name })
}

func TestEachRequestMeetsEachKindOfError(t *testing.T) {
	s, m := shop(service.AllFaults)
	m.Services[0].Requests = slices.Concat(workClasses, startClasses, []string{"add-to-txn", "metadata", "find-coordinator", "list-offsets", "leave-group"})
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
				t.Errorf("%s meets none of %s", class, plan.Errors(class, kind))
			}
		}
	}
}

func TestMarkersAreRequiredOnlyOfKnownLibrariesOrByTheDescription(t *testing.T) {
	for _, c := range []struct {
		library  string
		event    faults.Action
		advisory bool
	}{{"", service.Burst, true}, {"kgo", service.Burst, false}, {"", service.AbortedRecord, false}} {
		s, m := shop(service.AllFaults)
		s.Topics[0].Loaded = true
		m.Services[0].Library, m.Events = c.library, []faults.Action{service.Transactions, service.EndLoad, c.event}
		if list := withName(s.Situations(m, 1, false), "app: its input ends with a transaction marker"); len(list) != 1 || list[0].Advisory != c.advisory {
			t.Errorf("%+v: %+v", c, list)
		}
	}
}

func TestTheErrorsOfARestartCanAllOccur(t *testing.T) {
	s, m := shop(service.AllFaults)
	v := &m.Services[0]
	v.Requests = append([]string{"produce", "list-offsets", "leave-group"}, startClasses...)
	packed := withName(s.Situations(m, 1, false), "app: single errors for its work and its restart")[0]
	for _, f := range xslices.Filter(packed.Round, faults.Fault.RefusesClient) {
		isOptional := f.Class == "one-list-offsets" || f.Class == "one-leave-group"
		if isOptional || f.For <= 18*clock.Second { // a restart may wait for the session of 10s
			t.Errorf("%v may meet no request", f)
		}
	}
	v.ListsOffsets = true
	if list := withName(s.Situations(m, 1, false), "app: an error for list-offsets at its restart"); len(list) != 1 || !list[0].Likely() {
		t.Errorf("a service that lists offsets at each start gets %v", list)
	}
}

func TestNoRowWaitsForAnErrorThatTheServiceCannotGet(t *testing.T) {
	s, m := shop(service.AllFaults)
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

func TestTheShortListHasEachRetriableErrorOfEachRequest(t *testing.T) {
	s, m := shop(service.AllFaults)
	v, immune := &m.Services[0], service.KafkaError{Class: "fetch", Name: "FETCH_SESSION_ID_NOT_FOUND"}
	v.Requests = slices.Concat(workClasses, startClasses, recoveryClasses, []string{"add-to-txn", "metadata", "find-coordinator", "list-offsets"})
	v.Transactional, v.ListsOffsets, v.Immune = true, true, []service.KafkaError{immune}
	met := map[service.KafkaError]bool{}
	for _, x := range s.Situations(m, 1, false) {
		for _, f := range xslices.Filter(x.Round, faults.Fault.RefusesClient) {
			r, _ := plan.RefusalOf(f)
			if x.Likely() && !x.Advisory && r.Kind == plan.Retriable {
				met[service.KafkaError{Class: r.Name, Name: f.Error}] = true
			}
		}
	}
	for _, class := range v.Requests {
		for i, name := range plan.Errors(class, plan.Retriable) {
			needsOwnStop := class == "leave-group" && i > 0
			if e := (service.KafkaError{Class: class, Name: name}); met[e] == (e == immune || needsOwnStop) {
				t.Errorf("%v is in the short list: %v", e, met[e])
			}
		}
	}
}

func TestTheDefaultListHasEachOffsetFetchErrorForEachLibrary(t *testing.T) {
	for _, library := range []string{"confluent-kafka-python", javaLibrary} {
		s, m := shop(service.AllFaults)
		m.Services[0].Requests, m.Services[0].Library = startClasses, library
		rows := withName(s.Situations(m, 1, false), m.Services[0].Name+": each retriable error for offset-fetch at its restart")
		if len(rows) != 1 || !rows[0].Likely() || rows[0].Provokes != service.OffsetFetchStall {
			t.Errorf("%s: %+v", library, rows)
		}
	}
}

func TestEachOutputRefusesABatchOfOneRecord(t *testing.T) {
	s, m := shop(service.AllFaults)
	m.Services[0].Peers[0].Requests = []service.Request{service.NewCall("db", "POST /rows")}
	single := xslices.Filter(s.Situations(m, 1, false), func(x service.Situation) bool { return x.Likely() && x.Round[0].Action == service.SingleRecords })
	if len(single) != 3 {
		t.Errorf("brokers, a server and the endpoint have %q", names(single))
	}
}

func TestOnlyAPatternThatMatchesWaitsForItsMetadata(t *testing.T) {
	s, m := shop(service.AllFaults)
	count := func() int {
		return xslices.Count(s.Situations(m, 1, false), func(x service.Situation) bool { return x.Round[0].Action == service.AddTopics })
	}
	plain := count()
	m.Services[0].Discovers = true
	unknown := count()
	m.Join(&service.Map{Services: []service.Service{{Name: "app", Reads: []string{"orders", "orders-new"}}}})
	if plain != 0 || unknown != 1 || count() != 2 || len(m.Services[0].Reads) != 1 {
		t.Errorf("%d, %d and %d situations add topics, and the map has %v", plain, unknown, count(), m.Services[0].Reads)
	}
}
