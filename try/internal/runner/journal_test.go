package runner

import (
	"bytes"
	"encoding/gob"
	"errors"
	"reflect"
	"testing"

	"trial/clock"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/search"
)

// Record drops a run that gob can't encode, so nothing else would notice such a field.
func TestACachedRunKeepsItsObservations(t *testing.T) {
	want := search.Observed{Killed: []string{"app"}, Missed: "too late", AsPlanned: true, Blind: 0.25,
		Warnings: []exits.Warning{{Kind: exits.StuckCommit, Service: "app"}}, Windows: service.Windows{KilledAt: clock.Second}}
	var b bytes.Buffer
	var got passedRun
	if err := errors.Join(gob.NewEncoder(&b).Encode(passedRun{Found: want}), gob.NewDecoder(&b).Decode(&got)); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got.Found, want) {
		t.Errorf("got %+v, want %+v", got.Found, want)
	}
}
