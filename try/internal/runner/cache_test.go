package runner

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"trial/sim/service/spec"
	"trial/try/internal/world"
)

func entryOf(b byte) cacheEntry {
	return cacheEntry{Archives: map[string]world.Archive{"app": {"a": bytes.Repeat([]byte{b}, 10_000)}}}
}

func TestTheCacheDropsWhatWasUsedLeastRecently(t *testing.T) {
	c := cache{dir: t.TempDir(), limit: 25_000}
	for i, key := range []string{"used", "unused"} {
		c.put(key, entryOf(1))
		_ = os.Chtimes(filepath.Join(c.dir, key), time.Time{}, time.Unix(int64(1000+i), 0))
	}
	c.get("used")
	c.put("third", entryOf(1))
	c.put("huge", cacheEntry{Archives: map[string]world.Archive{"app": {"a": make([]byte, c.limit)}}})
	for key, want := range map[string]bool{"used": true, "unused": false, "third": true, "huge": false} {
		if _, got := c.get(key); got != want {
			t.Errorf("the cache has %s: %v", key, got)
		}
	}
}

func TestTheCacheServesOnlyWholeEntries(t *testing.T) {
	c := cache{dir: t.TempDir(), limit: cacheLimit}
	var calls sync.WaitGroup
	for i := range byte(8) {
		calls.Go(func() {
			c.put("key", entryOf(i))
			e, ok := c.get("key")
			if got := e.Archives["app"]["a"]; ok && !bytes.Equal(got, entryOf(got[0]).Archives["app"]["a"]) {
				t.Error("an entry is mixed")
			}
		})
	}
	calls.Wait()
	if _, ok := c.get("key"); !ok {
		t.Fatal("no call has left its entry")
	}
	name := filepath.Join(c.dir, "key")
	b, _ := os.ReadFile(name)
	b[len(b)/2]++
	for _, damaged := range [][]byte{b, b[:100], nil} {
		_ = os.WriteFile(name, damaged, 0o600)
		if _, ok := c.get("key"); ok {
			t.Errorf("a damaged entry of %d bytes is served", len(damaged))
		}
	}
}

func TestArchivesDependOnAllButTheSearch(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("archives are for virtual time")
	}
	for name, x := range map[string]struct {
		change func(*trial)
		same   bool
	}{
		"faults":    {func(x *trial) { x.spec.Faults, x.spec.Rounds, x.o.FirstSeed = "crashes", 3, 7 }, true},
		"the cache": {func(*trial) { t.Setenv("TRIAL_CACHE", "other") }, true},
		"command":   {func(x *trial) { x.spec.Services[0].Command = []string{"java"} }, false},
		"load":      {func(x *trial) { x.spec.Loads[0].Templates = []spec.Template{{Value: spec.TextPart("v")}} }, false},
		"date":      {func(x *trial) { x.epoch = spec.DefaultDate }, false},
		"variable":  {func(*trial) { t.Setenv("PROFILE_OF_THE_TEST", "other") }, false},
	} {
		tr := &trial{spec: stand{}.spec(t)}
		before, _ := tr.archiveKey()
		x.change(tr)
		after, err := tr.archiveKey()
		if err != nil || (before == after) != x.same {
			t.Errorf("%s: %s and %s, %v", name, before, after, err)
		}
	}
}
