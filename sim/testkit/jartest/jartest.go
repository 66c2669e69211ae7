// Package jartest (internal) writes jars for tests.
//
// Not here: reading them (sim/linux/jvmcode).
package jartest

import (
	"archive/zip"
	"bytes"
	"maps"
	"slices"
	"testing"
)

// Of returns a jar with some files. The same files always give the same bytes.
func Of(t *testing.T, files map[string][]byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		f, err := w.CreateHeader(&zip.FileHeader{Name: name})
		if err != nil {
			t.Fatal(err)
		}
		_, _ = f.Write(files[name])
	}
	_ = w.Close()
	return out.Bytes()
}
