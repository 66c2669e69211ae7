package runner

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"trial/internal/file/atomicfile"
	"trial/sim/kafkadist"
	"trial/sim/linux/supervisor"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/report"
	"trial/try/internal/world"
)

// cache keeps archives and memos between calls. Only speed depends on it, so its errors are not reported. Calls need no
// lock: an entry is one file, which gets its name when it is complete, and has a checksum.
type cache struct {
	dir   string // "" if there is none
	limit int64  // bytes
}

// cacheEntry is the result of a run, with the files of the host on which it depends.
type cacheEntry struct {
	Host     supervisor.HostView
	Archives map[string]world.Archive
	Memo     memo
}

const cacheLimit = 512 << 20

// openCache makes the directory before any program runs, so that the first call sees the same host as later ones.
func openCache() cache {
	root, err := kafkadist.CacheDir()
	if err != nil {
		return cache{}
	}
	dir := filepath.Join(root, "service-classes")
	_ = os.MkdirAll(root, 0o755)
	_ = os.Mkdir(dir, 0o700) // archives have the user's code
	dir, _ = filepath.EvalSymlinks(dir)
	return cache{dir: dir, limit: cacheLimit}
}

// get returns the entry of a key, unless it is missing or damaged.
func (c cache) get(key string) (e cacheEntry, ok bool) {
	name := filepath.Join(c.dir, key)
	b, err := os.ReadFile(name)
	if err != nil || len(b) < sha256.Size {
		return e, false
	}
	body, sum := b[:len(b)-sha256.Size], b[len(b)-sha256.Size:]
	if sha256.Sum256(body) != [sha256.Size]byte(sum) {
		return e, false
	}
	_ = os.Chtimes(name, time.Time{}, time.Now()) // see trim
	err = gob.NewDecoder(bytes.NewReader(body)).Decode(&e)
	return e, err == nil
}

// put adds or replaces an entry.
func (c cache) put(key string, e cacheEntry) {
	var body bytes.Buffer
	err := gob.NewEncoder(&body).Encode(e)
	if err != nil || int64(body.Len()+sha256.Size) > c.limit {
		return
	}
	sum := sha256.Sum256(body.Bytes())
	_ = atomicfile.Write(filepath.Join(c.dir, key), append(body.Bytes(), sum[:]...), 0o600) // A trial works without its cache.
	c.trim()
}

// trim removes the least recently used files beyond the limit, also those that a killed call has left incomplete.
func (c cache) trim() {
	var files []fs.FileInfo
	entries, _ := os.ReadDir(c.dir)
	for _, e := range entries {
		info, err := e.Info()
		if err == nil {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	var size int64
	for _, f := range files {
		size += f.Size()
		if size > c.limit {
			_ = os.Remove(filepath.Join(c.dir, f.Name()))
		}
	}
}

// makeArchives returns the archives: those of the cache, or else those of a run that makes them.
func (t *trial) makeArchives(ctx context.Context) (map[string]world.Archive, outcome) {
	key, err := t.archiveKey()
	cached := err == nil && t.cache.dir != "" && t.spec.LoadedEngine == nil // the files of another engine are not in the view of the host
	if cached {
		e, found := t.cache.get(key)
		if found && e.Host.Holds(t.hidden) {
			return e.Archives, outcome{}
		}
	}
	e, o := observe(ctx, t, attempt{Attempt: search.Attempt{Purpose: archiving, Seed: 1}}, func(r *run) cacheEntry {
		r.begin()
		r.playSingle()
		r.w.Enter("preparing the services for faster starts")
		archives := r.w.CollectArchives(r.w.Spec.Services)
		maps.Copy(archives, r.archives)
		return cacheEntry{Host: r.w.Programs.HostView(), Archives: archives}
	})
	if cached && !o.Failed() && !o.Interrupted && e.Host != nil {
		t.cache.put(key, e)
	}
	return e.Archives, o
}

// archiveKey returns a checksum of all that the run for the archives depends on, beside the files that its programs see. Another
// load or variable may give another archive. With that one a replay would depend on the cache.
func (t *trial) archiveKey() (string, error) {
	self, err := ownChecksum()
	if err != nil {
		return "", err
	}
	h := sha256.New()
	fmt.Fprintf(h, "%s %q %d %d %#v %v\n", self, report.DescribeHost(), os.Getuid(), t.epoch.UnixNano(), t.habits, t.o.NoShortcuts)
	err = t.spec.WriteInputs(h)
	return fmt.Sprintf("%x", h.Sum(nil)[:16]), err
}

// ownChecksum identifies this executable. Reading it takes half a second.
var ownChecksum = sync.OnceValues(func() (string, error) {
	self, err := os.Open("/proc/self/exe")
	if err != nil {
		return "", err
	}
	defer self.Close()
	return spec.Checksum(self), nil
})
