package simtest

import (
	"runtime"
	"testing"

	"trial/internal/testkit/tier"
)

func (m module) sharedMemory(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only ELF files give the names of variables")
	}
	const (
		survived = `Config.Strict: INCOMPLETE: the record "\d+" has survived in `
		shared   = `no verdict about the service, because its replicas and restarts share package variables, such as [^\n]*`
		notKept  = `[^\n]*try.Test[^\n]*\n[^\n]*\nFAIL`
	)
	for _, x := range []struct {
		env, want string
		varies    bool
	}{
		{"MODE=pointer", survived + `the package variable stateful.pointer \(stateful.go:`, false},
		{"MODE=lazy", survived + `the package variable stateful.lazy `, true},
		{"MODE=channel", survived + `the package variable stateful.channel `, true},
		{"MODE=numbers", survived + `a package variable, or`, true},
		{"MODE=injected QUEUE=buffer", survived + `the package variable stateful.Injected `, true},
		{"MODE=output QUEUE=buffer", survived + `an object .*stateful.go:`, false},
		{"MODE=ring", survived + `the package variable stateful.ring\b`, false},
		{"MODE=ring QUEUE=file", survived + `the package variable stateful.ring\b`, true},
		{"MODE=lazy-logs", survived + `the package variable stateful.lazy `, true},
		{"MODE=recent", endsGreen, false},
		{"IN=InStops MODE=closes", shared + `stateful.ready` + notKept, false},
		{"IN=InStops MODE=closes-twice", `panic: close of closed channel.*kept: `, true},
		{"IN=InStops MODE=group", `no verdict about the service, because it waits for a sync.WaitGroup that is a package variable`, true},
		{"IN=InStops MODE=signals", `warning: [^\n]*no verdict about the stop of app, [^\n]*stateful.signals`, false},
		{"IN=InStops MODE=deaf", `warning: [^\n]*the stop of app-\d at \S+ hangs`, true},
		{"MODE=injected", endsGreen, false},
		{"MODE=retries", endsGreen, true},
		{"QUEUE=fake", endsGreen, true},
		{"QUEUE=table", endsGreen, false},
		{"QUEUE=file", endsGreen, true},
		{"QUEUE=server", endsGreen, true},
		{"MODE=registers", shared + `http.defaultServeMux` + notKept, false},
		{"MODE=closes", shared + `stateful.ready` + notKept, true},
		{"MODE=worker", shared + `stateful.worker` + notKept, false},
		{"MODE=blocks", `no verdict about the service, because .* channel .*stateful.go:\d+[^\n]*try.Test[^\n]*\nFAIL`, true},
		{"MODE=panics", `panic: multiple registrations.*kept: `, false},
		{"MODE=hangs", `no effect.*kept: `, true},
	} {
		t.Run(x.env, func(t *testing.T) {
			if x.varies {
				tier.Need(t, tier.Full, "it varies another row")
			}
			defer m.forget(t)
			m.says(t, "export IN= "+x.env+"; SIM_SEED= ./user.test -test.run TestState$IN'$'", x.want)
		})
	}
}
