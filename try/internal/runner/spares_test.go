package runner

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/service/spec"
)

func TestOnlyLaterRestartsGetSpares(t *testing.T) {
	s := &spec.Spec{Dir: t.TempDir(), Topics: []spec.Topic{{Name: "orders", Partitions: 1}}, Services: []*spec.Service{
		{Name: "a", Command: []string{"sh"}}, {Name: "b", Command: []string{"sh"}}, {Name: "c", Command: []string{"sh"}, Volumes: []string{"data"}}}}
	err := s.Complete()
	if err != nil {
		t.Fatal(err)
	}
	faults := map[rune]string{'k': "kill a-1", 's': "stop a-2", 'p': "pause a-1", 'b': "kill b-1", 'v': "kill c-1", 'n': "kill n1"}
	for _, c := range [][3]string{ // capitals have spares
		{"sh", "quick", "kkkkkkkkkk"}, {"java", "likely", "kkpKKKKKsSbnKKKKvvvvvv"}, {"java", "likely", "kkKKKKKKKKKK"}, {"java", "likely", "kkkkkk"}, {"java", "quick", "kKKKKpsSS"}, {"java", "quick", "kkks"},
	} {
		s.Services[0].Command, s.Situations = c[:1], c[1:2]
		want := c[2]
		var attempts []search.Attempt
		for _, letter := range strings.ToLower(want) {
			schedule, err := service.ParseSchedule("1s "+faults[letter]+" for 1s", s.CheckFault)
			if err != nil {
				t.Fatal(err)
			}
			attempts = append(attempts, search.At(service.Situation{Round: schedule[0]}, 1, search.Judging))
		}
		new(sparePlan).assign(s, attempts)
		for i, a := range attempts {
			if a.Spares != (want[i] < 'a') {
				t.Errorf("%s: attempt %d has spares: %v", want, i, a.Spares)
			}
		}
	}
}

// sparedTrial has a service that tells whether its clock has jumped in its first connection, and then runs a command.
func sparedTrial(t *testing.T, ifJumped string) (*trial, attempt) {
	tr, a := tickingTrial(t, Options{Verify: true})
	tr.spec.Services[0].Command = []string{"bash", "-c", `echo begins; exec 3<>/dev/tcp/n1/9092
		if ((SECONDS > 3)); then echo jumped; ` + ifJumped + `; fi; exec sleep 9999`}
	a.Spares = true
	return tr, a
}

func printed(o outcome, text string) int {
	return len(slices.DeleteFunc(slices.Clone(o.Output), func(l linux.Line) bool { return l.Text != text }))
}

func TestARestartContinuesASpareAlsoInABranch(t *testing.T) {
	tr, a := sparedTrial(t, "true")
	tr.execute(t.Context(), a)
	o := *runOf(tr.newExecutor(t.Context()).search.Confirmed(t.Context(), a.Attempt))
	if o.Failed() || !o.branched || printed(o, "jumped") != 1 || printed(o, "begins") != 3 {
		t.Errorf("%v, %+v, branched %v, %v", o.Err, o.Failure, o.branched, o.Output)
	}
}

func TestTheSparesOfAJVMNeedNoSecondStartOfItsReplicas(t *testing.T) {
	tr, a := sparedTrial(t, "true java ")
	for _, a.Spares = range []bool{false, true, true} {
		o := tr.verified(t.Context(), a)
		if o.Failed() || !o.branched {
			t.Fatalf("%v, %+v, %q", o.Err, o.Failure, tr.warm.coldNotes())
		}
	}
	if states := tr.warm.states; states[0].base != states[1].base || !states[0].base.Ready() {
		t.Error("the states share no base:", states[0].base.Err())
	}
}

func TestARunIsRepeatedColdIfItsSpareEnds(t *testing.T) {
	tr, a := sparedTrial(t, "exit 1")
	o := *runOf(tr.newExecutor(t.Context()).search.Confirmed(t.Context(), a.Attempt))
	a.Spares = false
	cold := tr.execute(t.Context(), a)
	if o.Failed() || printed(o, "jumped") != 0 || o.Hash != cold.Hash {
		t.Errorf("%v, %+v, %v", o.Err, o.Failure, o.Output)
	}
}

func TestAMachineWithAVolumeRestartsCold(t *testing.T) {
	tr, a := sparedTrial(t, "true")
	tr.spec.Services[0].Volumes = []string{"data"}
	o := tr.execute(t.Context(), a)
	if o.Failed() || printed(o, "jumped") != 0 || printed(o, "begins") != 3 {
		t.Errorf("%v, %+v, %v", o.Err, o.Failure, o.Output)
	}
}
