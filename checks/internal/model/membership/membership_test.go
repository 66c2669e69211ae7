package membership_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/membership"
	"trial/checks/internal/model/modeltest"
	"trial/engine/kafka/view"
)

// play runs a script about the member "a". A number lets so many milliseconds pass.
func play(t *testing.T, script string) checks.Violation {
	n, trusted := &modeltest.Node{}, true
	n.Models = []modeltest.Model{membership.New(n, func(string) bool { return trusted })}
	handle := func(req kmsg.Request) func(kmsg.Response) {
		respond := n.Receive(req)
		n.Fact(view.GroupMemberSeen{Group: "g", ID: "a"})
		return respond
	}
	beat := func(generation int32, code int16) {
		handle(&kmsg.HeartbeatRequest{Group: "g", MemberID: "a", Generation: generation})(&kmsg.HeartbeatResponse{ErrorCode: code})
	}
	enter := func(p membership.Phase) { n.Fact(view.GroupPhaseChanged{Group: "g", Phase: string(p)}) }
	form := func(id string) {
		enter(membership.Completing)
		n.Fact(view.GroupFormed{Group: "g", Generation: 2, Members: []view.GroupMember{{ID: id}}})
	}
	downgrade := func(member kmsg.GroupMetadataValueMember) {
		r := modeltest.Classic("")
		r[1] = (&kmsg.GroupMetadataValue{Version: 3, Generation: 2, Members: []kmsg.GroupMetadataValueMember{member}}).AppendTo(nil)
		n.Log(checks.GroupTopic, view.CoordinatorWrites, modeltest.Tombstone(), r)
	}
	join := &kmsg.JoinGroupRequest{Version: 5, Group: "g", MemberID: "a", SessionTimeoutMillis: modeltest.SessionMs, RebalanceTimeoutMillis: modeltest.RebalanceMs}
	steps := map[string]func(){
		"none":      func() { n.Load(checks.GroupTopic) },
		"store":     func() { n.Log(checks.GroupTopic, view.CoordinatorWrites, modeltest.Classic("")) },
		"classic":   func() { n.Load(checks.GroupTopic, modeltest.Classic("")) },
		"static":    func() { n.Load(checks.GroupTopic, modeltest.Classic("i")) },
		"consumer":  func() { n.Load(checks.GroupTopic, modeltest.Consumer(false)...) },
		"revoking":  func() { n.Load(checks.GroupTopic, modeltest.Consumer(true)...) },
		"away":      func() { n.Load(checks.GroupTopic, modeltest.Away()...) },
		"revoked":   func() { n.Log(checks.GroupTopic, view.CoordinatorWrites, modeltest.Consumer(false)...) },
		"tombstone": func() { n.Log(checks.GroupTopic, view.CoordinatorWrites, modeltest.Tombstone()) },
		"downgrade": func() { n.Log(checks.GroupTopic, view.CoordinatorWrites, modeltest.Tombstone(), modeltest.Classic("")) },
		"downgrade-longer": func() {
			downgrade(kmsg.GroupMetadataValueMember{MemberID: "a", SessionTimeoutMillis: 10 * modeltest.SessionMs})
		},
		"downgrade-without": func() {
			downgrade(kmsg.GroupMetadataValueMember{MemberID: "b", SessionTimeoutMillis: modeltest.SessionMs, RebalanceTimeoutMillis: modeltest.RebalanceMs})
		},
		"only-upgrades": func() { n.Policy = "upgrade" },
		"refused":       func() { n.Log(checks.GroupTopic, view.CoordinatorRefused) },
		"unload":        func() { n.Log(checks.GroupTopic, view.CoordinatorEnds) },
		"untrusted":     func() { trusted = false },
		"pause":         func() { n.Fault(checks.Pause) },
		"prepare":       func() { enter(membership.Preparing) },
		"stable":        func() { enter(membership.Stable) },
		"form":          func() { form("a") },
		"without":       func() { form("b") },
		"remove":        func() { n.Fact(view.GroupMemberRemoved{Group: "g", Generation: 2, ID: "a", Why: "left"}) },
		"beat":          func() { beat(2, 0) },
		"rejoin":        func() { beat(2, kerr.RebalanceInProgress.Code) },
		"stale":         func() { beat(1, kerr.IllegalGeneration.Code) },
		"join":          func() { handle(join) },
		"sync":          func() { handle(&kmsg.SyncGroupRequest{Group: "g", MemberID: "a", Generation: 2}) },
		"leave":         func() { n.Receive(&kmsg.LeaveGroupRequest{Group: "g", MemberID: "a"}) },
		"beat848": func() {
			handle(&kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "a", MemberEpoch: 5})(&kmsg.ConsumerGroupHeartbeatResponse{})
		},
	}
	for word := range strings.FieldsSeq(script) {
		switch ms, err := strconv.ParseInt(word, 10, 64); {
		case err == nil:
			n.Pass(ms)
		case steps[word] == nil:
			t.Fatalf("unknown step %q", word)
		default:
			steps[word]()
		}
	}
	return n.Violation()
}

func TestLifeOfAMember(t *testing.T) {
	for script, want := range map[string]string{
		"classic 2999 remove":           "G9",
		"classic 3000 remove 9000":      "",
		"classic leave remove":          "",
		"classic untrusted remove":      "",
		"classic 4100":                  "V12",
		"classic pause 9000":            "",
		"classic unload 9000":           "",
		"classic 2000 beat 2999 remove": "G9",
		"classic 2000 beat 3900":        "",
		"classic 2000 stale 2100":       "V12",

		"classic prepare 2500 rejoin 2499 remove":  "G9",
		"classic prepare 2500 rejoin 2500 remove":  "",
		"static prepare 2500 rejoin 2500 remove":   "G9",
		"classic prepare 2500 rejoin prepare 3600": "V12",
		"static prepare 2500 rejoin prepare 3600":  "",
		"classic prepare join 5000":                "",
		"classic prepare join 5000 remove":         "G9",
		"classic prepare without":                  "G9",

		"classic prepare join 2000 form 2999 remove":             "G9",
		"classic prepare join form 2500 beat 2500 remove":        "",
		"classic prepare join form 2500 beat stable 3600":        "V12",
		"classic prepare join form sync 5000 remove":             "G9",
		"classic prepare join form sync 4500 stable 2999 remove": "G9",
		"classic prepare join form sync 4500 prepare 4100":       "V12",

		"none join prepare form sync store 4500": "",
		"none join prepare form 4500":            "V12",

		"consumer 2999 tombstone":                      "G9",
		"consumer 3000 tombstone":                      "",
		"consumer downgrade":                           "",
		"consumer downgrade-longer":                    "G9",
		"consumer only-upgrades downgrade":             "G9",
		"consumer 3000 downgrade-without 500":          "V12",
		"consumer 3000 downgrade-without prepare 500":  "",
		"consumer 4100":                                "V12",
		"consumer 3000 refused 1100":                   "",
		"revoking 2500 beat848 2499 tombstone":         "G9",
		"revoking 2500 beat848 2500 tombstone":         "",
		"revoking 2500 beat848 revoked 2500 tombstone": "G9",
		"away 2500 beat848 2500 tombstone":             "",
		"away 2500 beat848 2499 tombstone":             "G9",
		"revoking 2500 beat848 3600":                   "V12",
	} {
		if got := play(t, script); got.Rule != want {
			t.Errorf("%s: got %q, want %q: %s", script, got.Rule, want, got.Reason)
		}
	}
}
