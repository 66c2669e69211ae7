package serve_test

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
)

// fingerprint describes the names, times and contents of a directory, and sets the permission to write.
func fingerprint(t *testing.T, dir string, writable fs.FileMode) (text string) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		data, _ := os.ReadFile(path) // nothing for a folder
		text += fmt.Sprintf("%s %v %x\n", path, info.ModTime(), sha256.Sum256(data))
		return os.Chmod(path, info.Mode()&^0o222|writable)
	})
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// patient has a session timeout for which a start cannot wait.
var patient = map[string]string{"broker.session.timeout.ms": "600000"}

// Clusters start from the same read-only directory at the same time, and do not share records.
func TestClustersStartFromACopy(t *testing.T) {
	t.Parallel()
	for _, killed := range []bool{false, true} {
		t.Run(fmt.Sprint("killed=", killed), func(t *testing.T) {
			t.Parallel()
			source := t.TempDir()
			first := start(t, serve.Config{Brokers: 3, Data: source, Topics: replicated})
			if err := produceAs(t, first.Addrs(), "t"); err != nil {
				t.Fatal(err)
			}
			refusesToStart(t, serve.Config{From: source}, "in use by another process")
			if killed {
				first.KillAll()
			} else {
				stop(t, first)
			}
			before := fingerprint(t, source, 0)
			var both sync.WaitGroup
			for _, data := range []string{"", t.TempDir()} {
				both.Go(func() {
					c, err := serve.Start(t.Context(), serve.Config{From: source, Data: data, Settings: patient})
					if err != nil {
						t.Error(err)
						return
					}
					defer c.KillAll()
					if !servetest.InSync(t, c) {
						t.Error("the replicas have not caught up")
					}
					if err := produceAs(t, c.Addrs(), "t"); err != nil {
						t.Error(err)
					}
					if end := endOffsets(t, client(t, c), "t")[0]; end != 2 || len(c.IDs()) != 3 {
						t.Errorf("%d brokers have %d records, want 3 with 2", len(c.IDs()), end)
					}
				})
			}
			both.Wait()
			if after := fingerprint(t, source, 0o200); after != before {
				t.Errorf("the source was\n%s\nand is\n%s", before, after)
			}
		})
	}
}

// A copy is made once, and never replaces other data.
func TestACopyKeepsExistingData(t *testing.T) {
	t.Parallel()
	source, data, other := t.TempDir(), t.TempDir(), t.TempDir()
	stop(t, start(t, serve.Config{Data: source, Topics: []serve.Topic{{Name: "t"}}}))
	stop(t, start(t, serve.Config{Data: other}))
	for want := int64(1); want <= 2; want++ {
		c := start(t, serve.Config{From: source, Data: data})
		if err := produceAs(t, c.Addrs(), "t"); err != nil {
			t.Fatal(err)
		}
		if end := endOffsets(t, client(t, c), "t")[0]; end != want {
			t.Errorf("%d records, want %d", end, want)
		}
		stop(t, c)
	}
	before := fingerprint(t, filepath.Join(other, "n1", "meta.properties"), 0o200)
	for want, cfg := range map[string]serve.Config{
		"has other data":          {From: source, Data: other},
		"must be outside of it":   {From: source, Data: filepath.Join(source, "copy")},
		"is no data directory":    {From: t.TempDir()},
		"no such file":            {From: filepath.Join(source, "missing")},
		"there are 2 data direct": {From: source, Data: t.TempDir() + "," + t.TempDir()},
	} {
		refusesToStart(t, cfg, want)
	}
	if fingerprint(t, filepath.Join(other, "n1", "meta.properties"), 0o200) != before {
		t.Error("the other data has changed")
	}
}

// Containers have the same cluster id by default, so it does not identify a copy.
func TestACopyKnowsItsSourceAndKeepsModes(t *testing.T) {
	t.Parallel()
	const id = "5L6g3nShT-eMCtK--X86sw"
	source, other, data := t.TempDir(), t.TempDir(), t.TempDir()
	stop(t, start(t, serve.Config{Data: source, ClusterID: id, Topics: []serve.Topic{{Name: "t"}}}))
	stop(t, start(t, serve.Config{Data: other, ClusterID: id}))
	refusesToStart(t, serve.Config{From: source, Data: other}, "has other data")
	node := properties(t, strings.ReplaceAll(stock["server"], "DIR", t.TempDir())+"node.id=0\n")
	refusesToStart(t, serve.Config{From: source, Own: node}, filepath.Join(source, "n0")+" is missing")

	modes := map[string]fs.FileMode{"n1": 0o700, "n1/t-0": 0o700, "n1/t-0/00000000000000000000.log": 0o600}
	for name, mode := range modes {
		if err := os.Chmod(filepath.Join(source, name), mode); err != nil {
			t.Fatal(err)
		}
	}
	stop(t, start(t, serve.Config{From: source, Data: data}))
	for name, mode := range modes {
		if info, err := os.Stat(filepath.Join(data, name)); err != nil || info.Mode().Perm() != mode {
			t.Errorf("%s does not have the mode %v: %v", name, mode, err)
		}
	}
	stop(t, start(t, serve.Config{From: data})) // a copy can be a source
}
