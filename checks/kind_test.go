package checks

import (
	"testing"
)

func TestAFrequentViolationOfADescribedEngineHidesNoOther(t *testing.T) {
	f := Findings{Described: true}
	f.Rule("R1").Fail(-1, 0, nil, "another code")
	if f.Fails() {
		t.Error("a difference fails")
	}
	for i := range 3 * keepPerRule {
		f.Rule("L3").As("missing").Fail(1, 1, &Subject{Partition: "t-0"}, "offset %d is lost", i)
	}
	f.Rule("L3").Fail(2, 2, &Subject{Partition: "t-0"}, "a duplicate is lost")
	list := f.Violations()
	if !f.Fails() || len(list) != 3 || list[1].Repeats != 3*keepPerRule-1 || list[1].Kind() != "missing" {
		t.Errorf("kept: %v", list)
	}
}

func TestTheKindOfAGuaranteeDoesNotDependOnItsSentence(t *testing.T) {
	f := Findings{Described: true}
	for _, sentence := range []string{"offset %d is lost", "the log lacks offset %d"} {
		f.Rule("L3").As("missing").Fail(1, 1, nil, sentence, 7)
		f.Rule("V8").Fail(-1, 2, nil, sentence, 7)
	}
	if list := f.Violations(); len(list) != 2 || list[0].Kind() != "missing" || list[1].Kind() != "other" {
		t.Errorf("kept: %v", list)
	}
}
