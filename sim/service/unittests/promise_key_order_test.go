package unittests_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"trial/client"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

func TestOnlyRepetitionsInOrderAreAllowed(t *testing.T) {
	var rs promise.Records
	for i := range 6 {
		rs = append(rs, promise.Record{Topic: "t", Offset: int64(i), Key: "k", Value: fmt.Sprint(i)})
	}
	for effects, want := range map[string]string{
		"012345":     "",
		"0135":       "", // lost effects are not an order
		"012 012345": "", // a service that starts again
		"0123 1 123": "",
		"0213":       "t-0@2 came directly after t-0@0, without t-0@1 between them",
		"10":         "t-0@1 came before t-0@0",
		"0123 14 23": "t-0@4 came directly after t-0@1, without t-0@2 between them", // two machines at the same time
		"0123 12":    "t-0@2 came last, although t-0@3 is after it",
	} {
		b := orderOf(rs, effects)
		if f := found(b); (f.Kind != "") != (want != "") || !strings.HasSuffix(f.Headline, want) {
			t.Errorf("%s: %q, want %q", effects, f.Headline, want)
		}
	}
}

func TestRequestsHaveAPartialOrder(t *testing.T) {
	// 1 and 2 are concurrent, and between 0 and 3. 4 overlaps all but 0. 5 begins at the instant of 3's response.
	var rs promise.Records
	for i, span := range [][2]time.Duration{{1, 2}, {3, 6}, {4, 5}, {7, 8}, {3, 20}, {8, 9}} {
		rs = append(rs, promise.Request{Number: i, Body: fmt.Sprint(i), Answered: span[1] * time.Second,
			Ordering: promise.Ordering{OrderKey: "k", Began: span[0] * time.Second}}.Record())
	}
	for effects, want := range map[string]string{
		"01234":      "",
		"04213":      "",
		"053":        "",
		"9013 9":     "", // 9 has failed
		"012 0213":   "",
		"012 12 1 3": "",
		"0123 13 44": "",
		"0132":       "request 3 came before request 2; request 3 began at 7.000s, after request 2 had succeeded at 5.000s",
		"40":         "request 4 came before request 0; request 4 began at 3.000s, after request 0 had succeeded at 2.000s",
		"01234 1":    "request 1 had another output after the last one of request 3; request 3 began at 7.000s, after request 1 had succeeded at 6.000s",
		"0123 013":   "request 3 came after request 0, without request 2 between them; request 3 began at 7.000s, after request 0 had succeeded at 2.000s",
	} {
		b := orderOf(rs, effects)
		if f := found(b); (f.Kind != "") != (want != "") || !strings.HasSuffix(f.Headline, want) || !b.HasOrder() {
			t.Errorf("%s: %q, want %q", effects, f.Headline, want)
		}
	}
	if b := orderOf(rs, "421"); b.Broken() || b.HasOrder() {
		t.Errorf("concurrent requests have an order: %s", found(b).Headline)
	}
}

func TestTheOutputsOfAKeyShouldShareAPartition(t *testing.T) {
	// An output is the id of its record, its partition, and its key. Records 0 to 2 have one key, and 3 has another.
	for outputs, want := range map[string][2]bool{ // with InOrderByKey, and with AtLeastOnce
		"00k 10k 20k 31k":         {false, false},
		"00k 11k":                 {true, true},
		"00 10 21":                {true, false},
		"00a 11b":                 {true, false},
		"00a 10b 20c":             {false, false},
		"00k 01a 10k 12b 20k 23c": {false, false},
		"00k 01k 10k 11k":         {false, false},
	} {
		for i, kind := range []promise.Kind{promise.InOrderByKey, promise.AtLeastOnce} {
			b := &promise.Check{Kind: kind, Sent: func() promise.Records { return nil }}
			for n, key := range "kkkj" {
				b.Records = append(b.Records, promise.Record{Topic: "in", Offset: int64(n), Key: string(key), Value: fmt.Sprint(n)})
			}
			var log promise.Log
			for x := range strings.FieldsSeq(outputs) {
				log.AddRecord(x[:1], ledger.Received(&client.Record{Topic: "out", Partition: int32(x[1] - '0')}, 0).With([]byte(x[2:]), nil))
			}
			b.Effects = log.Effects
			b.Broken()
			if got := b.SplitKey(); (got != nil) != want[i] {
				t.Errorf("%s with %s: %+v", outputs, kind, got)
			}
		}
	}
}

// orderOf returns the check of effects that each have a digit as their id.
func orderOf(rs promise.Records, effects string) *promise.Check {
	b := &promise.Check{Title: "e", Kind: promise.InOrderByKey, Records: rs}
	for _, id := range strings.ReplaceAll(effects, " ", "") {
		b.Effects = append(b.Effects, promise.Effect{Index: len(b.Effects), ID: string(id)})
	}
	return b
}
