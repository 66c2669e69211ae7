package unittests_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/sim/linux"
	"trial/sim/service/blame"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// codeScene has the events of app-1, which receives orders-0@7 with the id rec-7 at 20s, and commits at 30s.
type codeScene struct {
	blame.Run
	trail identity.Trail
}

type event = linux.CodeEvent

func newCodeScene() *codeScene {
	return &codeScene{
		blame.Run{Machines: map[string]blame.Machine{"app-1": {Watched: true, Clients: []string{"confluent-kafka-python"}, HasThread: func(id int) bool { return id == 1 }}},
			CalmFrom: time.Second, CalmTo: 10 * time.Second, Hide: strings.NewReplacer("sesame", "[hidden]").Replace},
		identity.Trail{Record: promise.Record{Topic: "orders", Offset: 7}, ID: "rec-7", Machine: "app-1", From: 20 * time.Second, To: 30 * time.Second, Lost: true,
			Release:  &identity.Release{Via: ledger.ByCommit, Machine: "app-1", At: 30 * time.Second, Blamed: true},
			Finished: func(_ string, _ int, offset int64) bool { return offset < 7 }},
	}
}

func frames(line int) []linux.CodeFrame {
	return []linux.CodeFrame{{Path: "app.py", Line: line, Function: "work"}}
}

// add adds an event with the record at an offset among its variables, unless that is negative.
func (s *codeScene) add(seconds, line int, offset int64, e event) *event {
	e.At, e.Machine, e.Thread, e.Frames, e.Place = time.Duration(seconds)*time.Second, "app-1", 1, frames(line), frames(line)[0]
	if offset >= 0 {
		e.Record, e.Values = &linux.CodeRecord{Topic: "orders", Offset: offset}, fmt.Sprint("rec-", offset)
	}
	s.Events = append(s.Events, e)
	return &s.Events[len(s.Events)-1]
}

func (s *codeScene) call(seconds, line int, offset int64, call string) *event {
	return s.add(seconds, line, offset, event{Kind: linux.Called, Call: call})
}

// catch adds a handler whose exception is from the line before it.
func (s *codeScene) catch(seconds, line int, offset int64) *event {
	return s.add(seconds, line, offset, event{Kind: linux.Caught, Error: &linux.CodeError{Type: "OSError", Message: "no\nsesame", Frames: frames(line - 1)}})
}

func (s *codeScene) escape(seconds, line int, offset int64, ends string) *event {
	e := s.catch(seconds, line+1, offset)
	e.Kind, e.Ends = linux.Uncaught, ends
	return e
}

func (s *codeScene) act(via ledger.Medium, seconds int) {
	s.trail.Acts = append(s.trail.Acts, identity.Act{Via: via, Machine: "app-1", From: s.trail.From, At: time.Duration(seconds) * time.Second, Record: s.trail.Record, ID: "rec-7"})
}

func describe(all []blame.Finding, project blame.Project) (places, text string) {
	if project.Others == nil {
		project.Others = func(func(string) bool) []blame.File { return nil }
	}
	for _, f := range all {
		if !f.Locate(project) {
			continue
		}
		text += f.Text
		places = strings.TrimSpace(places + " " + placesOf(f))
	}
	return places, text
}

func placesOf(f blame.Finding) (places string) {
	for _, p := range f.Places {
		places += fmt.Sprint(" ", p.Role, ":", p.Line)
	}
	return strings.TrimSpace(places)
}

func TestOnlyLinesWithEvidenceAreNamed(t *testing.T) {
	const swallowed, committed = "handler:5 exception:4", "commit:9"
	commit := func(s *codeScene) { s.call(30, 9, 7, "consumer.commit") }
	for _, c := range []struct {
		name, places, text string
		play               func(s *codeScene)
	}{
		{"a handler swallows", swallowed, `caught OSError.*\(no \[hidden\]\)`, func(s *codeScene) { s.catch(21, 5, 7); commit(s) }},
		{"the message has the id", swallowed, "", func(s *codeScene) { s.catch(21, 5, -1).Error.Message = "bad rec-7"; commit(s) }},
		{"the call that raised had the record", swallowed, "", func(s *codeScene) { s.call(21, 4, 7, "db.execute"); s.catch(21, 5, -1); commit(s) }},
		{"it was the only record", swallowed, "", func(s *codeScene) { s.trail.Release.Alone = true; s.catch(21, 5, -1); commit(s) }},
		{"another thread fails", committed, "", func(s *codeScene) { s.trail.Release.Alone = true; s.catch(21, 5, -1).Thread = 2; commit(s) }},
		{"no evidence", committed, "", func(s *codeScene) { s.catch(21, 5, -1); commit(s) }},
		{"another record", committed, "", func(s *codeScene) { s.catch(21, 5, 70); commit(s) }},
		{"a lost batch", swallowed, "", func(s *codeScene) { s.catch(21, 5, 8).Values = "rec-8 rec-7"; commit(s) }},
		{"a batch that is not lost", committed, "", func(s *codeScene) { s.catch(21, 5, 6).Values = "rec-6 rec-7"; commit(s) }},
		{"the handler raises", committed, "", func(s *codeScene) { s.catch(21, 5, 7).Raised = &linux.CodeError{}; commit(s) }},
		{"healthy records run it", committed, "", func(s *codeScene) { s.catch(2, 5, 1); s.catch(21, 5, 7); commit(s) }},
		{"it tries again", committed, "", func(s *codeScene) { s.catch(21, 5, 7); s.trail.Tried = 22 * time.Second; commit(s) }},
		{"the commit was early", committed, "", func(s *codeScene) { s.catch(21, 5, 7); s.trail.Release.Early = true; commit(s) }},
		{"a commit has failed", committed, "", func(s *codeScene) { s.call(21, 9, 7, "consumer.commit"); s.catch(21, 10, 7); commit(s) }},
		{"a kill before the retry", "", "came from a library", func(s *codeScene) { s.catch(29, 5, 7); s.trail.Ended = 31 * time.Second }},
		{"a kill after the commit", swallowed, "", func(s *codeScene) { s.catch(29, 5, 7); commit(s); s.trail.Ended = 31 * time.Second }},
		{"offsets in a transaction", "", "^$", func(s *codeScene) { s.trail.Release.InTransaction = true }},
		{"a database commits", "", "came from a library", func(s *codeScene) { s.call(30, 9, 7, "c.commit").Receiver = "sqlite3.Connection" }},
		{"an unknown framework commits", "", `^the commit came from other\.Loop\W*$`, func(s *codeScene) {
			e := s.call(30, 9, -1, "KafkaConsumer.commitAsync")
			e.Frames, e.Library = nil, "other.Loop"
		}},
		{"an offset is stored", "acknowledgement:6", "", func(s *codeScene) { s.call(21, 6, 7, "c.store_offsets"); s.call(22, 8, 8, "c.store_offsets") }},
		{"two lines commit", "", "^$", func(s *codeScene) { s.call(29, 8, -1, "c.commit"); s.call(30, 9, -1, "c.commit") }},
		{"the commit is muted", "", "^$", func(s *codeScene) {
			s.call(5, 9, 1, "c.commit")
			s.add(19, 9, -1, event{Kind: linux.Muted, Until: 21 * time.Second})
		}},
		{"not watched", "", "^$", func(s *codeScene) { s.Machines["app-1"] = blame.Machine{} }},
		{"a container skips", "exception:4", "propagated from your code", func(s *codeScene) { s.escape(21, 4, 7, "call").Library = "org.springframework.kafka.listener.X" }},
		{"a call is refused", "call:3", "", func(s *codeScene) {
			s.call(21, 3, 7, "http.post")
			s.call(21, 2, 8, "http.post")
			s.act(ledger.ByCall, 22)
			commit(s)
		}},
		{"two lines send", committed, "", func(s *codeScene) {
			s.call(21, 2, 7, "p.send")
			s.call(21, 3, 7, "p.send")
			s.act(ledger.BySend, 22)
			commit(s)
		}},
		{"a repetition names no handler", "exception:4", "", func(s *codeScene) { s.trail.Lost, s.trail.Release = false, nil; s.catch(21, 5, 7) }},
		{"an earlier record is retried for ever", swallowed, "retrying orders-0@6: it caught OSError 10 times", func(s *codeScene) {
			s.trail.Release, s.trail.Kept = nil, true
			for i := range 10 {
				s.catch(21+i, 5, 6)
			}
		}},
		{"traffic proves a reset", "", "fromBeginning", func(s *codeScene) {
			s.Machines["app-1"] = blame.Machine{Clients: []string{"shop", "RoundRobinAssigner"}}
			s.trail = identity.Trail{Setting: identity.ResetToEnd, SetOn: "app-1"}
		}},
	} {
		s := newCodeScene()
		c.play(s)
		places, text := describe(s.Story(s.trail), blame.Project{})
		if places != c.places || !regexp.MustCompile(c.text).MatchString(text) {
			t.Errorf("%s: got %q with %q", c.name, places, text)
		}
	}
}

func TestAStoppedMachineHasItsException(t *testing.T) {
	crash := func(s *codeScene, seconds int) {
		s.Crashes = append(s.Crashes, promise.Crash{At: time.Duration(seconds) * time.Second, Machine: "app-1"})
	}
	for _, c := range []struct {
		name, places string
		play         func(s *codeScene)
	}{
		{"it ends the process", "exception:4", func(s *codeScene) { s.escape(21, 4, 7, "process"); crash(s, 21) }},
		{"it has recovered", "", func(s *codeScene) { s.escape(21, 4, 7, "process"); crash(s, 21); s.Now = time.Hour }},
		{"a handler exits twice", "exception:4", func(s *codeScene) { s.catch(21, 5, 7); crash(s, 21); s.catch(25, 5, 7); crash(s, 25) }},
		{"a handler before one crash", "", func(s *codeScene) { s.catch(21, 5, 7); crash(s, 21) }},
		{"it ends the consumer", "exception:9", func(s *codeScene) {
			s.call(21, 9, 7, "c.commit")
			s.call(21, 12, 7, "c.close")
			s.escape(21, 9, 7, "thread")
		}},
		{"it ends another thread", "", func(s *codeScene) { s.call(21, 9, 7, "c.commit"); s.escape(22, 30, -1, "thread").Thread = 2 }},
		{"a handler outside of the loop", "handler:10 exception:9", func(s *codeScene) { s.call(21, 9, 7, "c.commit").Thread = 2; s.catch(21, 10, 7).Thread = 2 }},
		{"a handler whose thread lives", "", func(s *codeScene) { s.call(21, 9, 7, "c.commit"); s.catch(21, 10, 7) }},
	} {
		s := newCodeScene()
		c.play(s)
		if places, text := describe(s.Stopped("app-1"), blame.Project{}); places != c.places {
			t.Errorf("%s: got %q with %q", c.name, places, text)
		}
	}
}

func TestASettingIsFoundInEachSpelling(t *testing.T) {
	for source, want := range map[string]string{
		`Consumer({"auto.offset.reset": "earliest"})` + "\n" + `Consumer({"auto.offset.reset": "latest", "x": 1})`: "setting:2",
		`# auto.offset.reset=latest` + "\n" + `Consumer(auto_offset_reset=reset, name="latest")`:                   "setting:2",
		`config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "latest");`:                                           "setting:1",
		`spring.kafka.consumer.auto-offset-reset: latest`:                                                          "setting:1",
		`AutoOffsetReset = AutoOffsetReset.Earliest,`:                                                              "",
	} {
		s := newCodeScene()
		all := s.Story(identity.Trail{Setting: identity.ResetToEnd, SetOn: "app-1"})
		if got, _ := describe(all, blame.Project{Loaded: []blame.File{{Path: "app", Lines: strings.Split(source, "\n")}}}); got != want {
			t.Errorf("%s: got %q", source, got)
		}
	}
	s := newCodeScene()
	if _, text := describe(s.Story(s.trail), blame.Project{Loaded: []blame.File{{Path: "app", Lines: []string{`Consumer({"enable.auto.commit": False})`}}}}); text != "" {
		t.Errorf("automatic commits are off, but the report has %q", text)
	}
}

func TestTheDefaultsOfAClientAreNotBlamedBelowAFramework(t *testing.T) {
	for source, blamed := range map[string]bool{`confluent_kafka.Consumer(settings)`: true, `Stream.from_kafka("orders")`: false} {
		s := newCodeScene()
		s.trail.Release.Early = true
		_, text := describe(s.Story(s.trail), blame.Project{Loaded: []blame.File{{Path: "app", Lines: []string{source}}}})
		if !strings.Contains(text, "came from a library") || strings.Contains(text, "enable.auto.commit") != blamed {
			t.Errorf("%s: %q", source, text)
		}
	}
}

func TestEachOptionIsFoundWithItsWrongValue(t *testing.T) {
	example := strings.NewReplacer(".*", "", "(", "", ")", "")
	alternatives := regexp.MustCompile(`\|[^)]*`)
	for _, o := range blame.Options() {
		line := example.Replace(alternatives.ReplaceAllString(o.Name, "") + ": " + alternatives.ReplaceAllString(o.Wrong, ""))
		if wrong, _, _ := o.Search([]blame.File{{Path: "app", Lines: []string{line}}}); len(wrong) != 1 {
			t.Errorf("%q is not found", line)
		}
	}
}

func TestTheSourceOfAGoProgramTellsOnlyWithoutDoubt(t *testing.T) {
	for source, want := range map[string]string{
		"kgo.DisableAutoCommit(),\ntx.Commit()\ncl.CommitRecords(ctx, r)":                            "commit:3",
		"kgo.NewClient()\ncl.CommitUncommittedOffsets(ctx)":                                          "",
		"kgo.DisableAutoCommit(),\ncl.CommitRecords(ctx, r)\ncl.CommitRecords(ctx, others)":          "",
		"kgo.AutoCommitMarks(),\ncl.MarkCommitRecords(r)\ncl.CommitMarkedOffsets(ctx)":               "acknowledgement:2",
		"kafka.NewReader(config)\nr.FetchMessage(ctx)\nr.CommitMessages(ctx, m)\no.ReadMessage(ctx)": "setting:4",
		"kafka.NewReader(config)\nm, err := r.ReadMessage(ctx)":                                      "setting:2",
	} {
		s := newCodeScene()
		s.Machines["app-1"] = blame.Machine{Compiled: true, Clients: []string{"app@app-1 (github.com/segmentio/kafka-go)"}}
		if got, text := describe(s.Story(s.trail), blame.Project{Loaded: []blame.File{{Path: "main.go", Lines: strings.Split(source, "\n")}}, Complete: true}); got != want {
			t.Errorf("%s: got %q with %q", source, got, text)
		}
	}
	for module, all := range map[string][]string{
		"shop": {"github.com/x/y@v1.0.0/y.go", "runtime/proc.go", "shop/main.go"},
		"":     {"/go/pkg/mod/x@v1.0.0/y.go", "/usr/go/src/os/file.go", "/usr/go/src/runtime/proc.go", "/shop/main.go", "<autogenerated>"},
	} {
		if got := blame.OwnFiles(all, module); len(got) != 1 || !strings.HasSuffix(got[0], "shop/main.go") {
			t.Errorf("of %q: %q", all, got)
		}
	}
}

func TestALineOfAGoProgramWithTwoGroupsIsNotBlamed(t *testing.T) {
	s := newCodeScene()
	s.Machines["app-1"] = blame.Machine{Compiled: true, Clients: []string{"kgo"}, Groups: 2}
	source := []string{"kgo.DisableAutoCommit(),", "refunds.CommitRecords(ctx, r)"}
	if got, text := describe(s.Story(s.trail), blame.Project{Loaded: []blame.File{{Path: "main.go", Lines: source}}, Complete: true}); got != "" {
		t.Errorf("got %q with %q", got, text)
	}
}

func TestAMarkNamesTheRecordOnlyIfItHasIt(t *testing.T) {
	for offset, want := range map[int64]string{-1: "a record", 6: "a record", 7: "the record", 8: "a later record"} {
		s := newCodeScene()
		s.call(25, 10, offset, "consumer.store_offsets")
		if _, text := describe(s.Story(s.trail), blame.Project{}); !strings.Contains(text, "marked "+want) {
			t.Errorf("offset %d: %q", offset, text)
		}
	}
}

func TestAnExceptionAfterAnAutomaticCommitCanDropTheRecord(t *testing.T) {
	for offset, want := range map[int64]bool{7: true, 8: false, -1: false} {
		s := newCodeScene()
		s.catch(34, 10, offset)
		if all := s.Story(s.trail); all[0].Dropped != want {
			t.Errorf("offset %d: %+v", offset, all)
		}
	}
}

func TestAHandlerThatMayBeHarmlessIsNoLead(t *testing.T) {
	for name, c := range map[string]struct {
		play func(*codeScene)
		weak bool
	}{
		"the only error":           {func(*codeScene) {}, false},
		"another record survived":  {func(s *codeScene) { s.catch(15, 9, 3) }, true},
		"the error of the attempt": {func(s *codeScene) { s.call(21, 8, 7, "p.produce"); s.act(ledger.BySend, 22) }, false},
		"the error of a later send": {func(s *codeScene) {
			s.call(21, 6, 7, "p.produce")
			s.act(ledger.BySend, 22)
			s.call(23, 8, 7, "p.produce")
		}, true},
	} {
		s := newCodeScene()
		c.play(s)
		s.catch(25, 9, 7)
		if all := s.Story(s.trail); len(all) != 1 || !all[0].Dropped || all[0].Weak != c.weak {
			t.Errorf("%s: %+v, want weak: %v", name, all, c.weak)
		}
	}
}

func TestTheLastCommitIsAMarkUnlessACommitHasJustBeenSent(t *testing.T) {
	s := newCodeScene()
	s.call(10, 5, -1, "consumer.commit")
	s.call(20, 7, -1, "consumer.store_offsets")
	s.call(30, 5, -1, "consumer.commit")
	s.call(31, 9, -1, "db.commit")
	for by, want := range map[time.Duration]string{9: "", 15: "app.py:5", 25: "app.py:7", 30: "app.py:5", 40: "app.py:7"} {
		if got := blame.LastCommit(s.Events, "app-1", by*time.Second); got != want {
			t.Errorf("by %ds: %q, want %q", by, got, want)
		}
	}
}

func TestAnExceptionThatALibrarySwallowedBeforeAStallIsShown(t *testing.T) {
	for name, c := range map[string]struct {
		play func(*codeScene)
		want string
	}{
		"for the previous record": {func(s *codeScene) { s.escape(15, 4, 6, "task"); s.call(16, 9, 2, "consumer.commit") }, "exception:4"},
		"in a run without faults": {func(s *codeScene) { s.CalmTo = 0; s.escape(15, 4, 6, "task"); s.call(16, 9, 2, "consumer.commit") }, "exception:4"},
		"after the last commit":   {func(s *codeScene) { s.call(14, 9, 2, "consumer.commit"); s.escape(15, 4, -1, "call") }, "exception:4"},
		"the work went on":        {func(s *codeScene) { s.escape(15, 4, 2, "call"); s.call(16, 9, 3, "consumer.commit") }, ""},
		"healthy records meet it": {func(s *codeScene) { s.escape(2, 4, 1, "call"); s.escape(15, 4, 6, "call") }, ""},
	} {
		s := newCodeScene()
		s.trail.Release, s.trail.Kept = nil, true
		c.play(s)
		if got, text := describe(s.Story(s.trail), blame.Project{}); got != c.want {
			t.Errorf("%s: got %q (%s), want %q", name, got, text, c.want)
		}
	}
}
