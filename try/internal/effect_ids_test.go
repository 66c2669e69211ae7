package internal_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/effect"
)

func TestAnOutputWithSeveralIDsIsAnEffectOfEach(t *testing.T) {
	for _, c := range []struct {
		outputs string // with = after a key
		as      string // a field
		once    bool
	}{
		{`["rec-1","rec-2"] ["rec-3"]`, "", true},
		{`rec-1=["rec-1","rec-2"] rec-3=[]`, "", true},
		{`{"id":"rec-1"} {"id":"rec-2","after":"rec-1"} {"id":"rec-3","after":"rec-1"}`, "", true},
		{`rec-1=["rec-1"] rec-2=["rec-1","rec-2"] rec-3=["rec-1","rec-2","rec-3"]`, "", true},
		{`{"a":["rec-1",{"id":"rec-2"}],"next":"rec-3"} {"a":["rec-3"]}`, "a", true},
		{`[{"id":"rec-1"},{"id":"rec-2"}] [{"id":"rec-2"},{"id":"rec-3"}]`, "", false},
		{`rec-1,rec-2 rec-2,rec-3`, "", false},
		{`rec-1=["rec-1","rec-3"] rec-2=["rec-2","rec-3"]`, "", false},
		{`["rec-1","rec-2"]`, "", false},
	} {
		p := &spec.Promise{Kind: promise.Once, From: "orders", Topic: "out"}
		if c.as != "" {
			p.As.ID = promise.Field(c.as)
		}
		r := following(p)
		r.loaded("orders", "rec-1", "rec-2", "rec-3")
		for output := range strings.FieldsSeq(c.outputs) {
			key, value, hasKey := strings.Cut(output, "=")
			if !hasKey {
				key, value = "", output
			}
			r.Read(promise.Record{Topic: "out", Key: key, Value: value})
		}
		r.missed()
		b := promise.Check{Kind: promise.Once, Records: r.traffic.Acked["orders"].By(promise.Key), Effects: r.Logs()[0].Effects, Sent: func() promise.Records { return nil }}
		if b.Broken() == c.once {
			t.Errorf("%s: the promise is broken: %v", c.outputs, b.Broken())
		}
	}
}

func TestWordsAreJoinedBySingleSeparators(t *testing.T) {
	definition := regexp.MustCompile(`[\pL\pN]+(?:[-_.:][\pL\pN]+)*`)
	for _, text := range []string{"", "a", "-a-", "invoice-rec-7, rec_8.", "a--b:c :d", "größe.٣\xff-é", `{"id":"a:1"}`} {
		var got []string
		for edges := range effect.Words(text) {
			got = append(got, text[edges[0]+1:edges[len(edges)-1]])
		}
		if want := definition.FindAllString(text, -1); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
