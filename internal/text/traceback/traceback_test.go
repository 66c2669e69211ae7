package traceback_test

import (
	"context"
	"path"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"trial/internal/text/traceback"
)

var labels = []string{"billing", "", "[running]:", "x] {y}:\n\ngoroutine 1 [select]:", " (durable), synctest bubble 99]", " labels:{a}]", " in goroutine 3",
	"größe\xff", strings.Repeat("long", 500)}

type box[T any] struct{ stop chan T }

func (b box[T]) wait[U any](U) { <-b.stop }

func TestLabelsChangeNothing(t *testing.T) {
	for _, label := range labels {
		pprof.Do(t.Context(), pprof.Labels(label, label), func(context.Context) {
			if g := traceback.Current(); g.Status() != "running" || g.Bubble() != 0 || g.Durable() {
				t.Errorf("label %q: %+v", label, g)
			}
			synctest.Test(t, func(t *testing.T) { checkChild(t, label) })
		})
	}
}

// checkChild starts a goroutine, which inherits the labels, and finds it in the runtime's own traceback.
func checkChild(t *testing.T, label string) {
	b, self := box[int]{make(chan int)}, traceback.Current()
	defer close(b.stop)
	go b.wait("")
	synctest.Wait()
	text := make([]byte, 1<<20)
	text = text[:runtime.Stack(text, true)]
	if !strings.Contains(string(text), "] {") {
		t.Fatalf("the runtime prints no labels:\n%s", text)
	}
	all := traceback.Parse(string(text))
	i := slices.IndexFunc(all, func(g traceback.Goroutine) bool { return g.Parent() == self.ID })
	if i < 0 {
		t.Fatalf("label %q: no child of goroutine %d in\n%s", label, self.ID, text)
	}
	g := all[i]
	creator, _ := g.Creator()
	if g.Status() != "chan receive" || !g.Durable() || g.Runs() || g.Bubble() == 0 || g.Bubble() != self.Bubble() ||
		path.Base(g.Calls()[0].Function) != "traceback_test.box[...].wait[...]" || path.Base(creator.Function) != "traceback_test.checkChild" {
		t.Errorf("label %q: %+v", label, g)
	}
}

func TestFormatsOfAllReleases(t *testing.T) {
	const stack = "main.(*T).run(0x1, {0x2, 0x3})\n\tC:/my files/a.go:7 +0x1d fp=0xc0 sp=0xb0 pc=0x4\n...3 frames elided...\nmain.f(...)\n\t/b.go:8\n" +
		"created by main.(*T).start in goroutine 5\n\t/c.go:9 +0x2\n[originating from goroutine 5]:\nmain.main(...)\n\t/d.go:1\n\nrax 0x0\n"
	want := []traceback.Frame{{"main.(*T).run", "C:/my files/a.go", 7}, {"main.f", "/b.go", 8}}
	for _, header := range []string{
		"goroutine 7 [chan send, 2 minutes]:",
		"goroutine 7 gp=0xc0 m=nil [chan send, 2 minutes]:",
		`goroutine 7 [chan send, 2 minutes labels:{"a": "[b]"}]:`,
		`goroutine 7 gp=0xc0 m=0 mp=0xd0 [chan send, 2 minutes] {a: "[b]", c: d}:`,
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			all := traceback.Parse(strings.ReplaceAll("goroutine 3 has started\n"+header+"\n"+stack, "\n", newline))
			if len(all) != 1 || all[0].ID != 7 || all[0].State != "chan send, 2 minutes" || all[0].Parent() != 5 || !slices.Equal(all[0].Calls(), want) {
				t.Errorf("%s: %+v", header, all)
			}
		}
	}
}
