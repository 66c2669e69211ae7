package kafkadist

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestAFolderWithZooKeeper(t *testing.T) {
	dir := t.TempDir()
	for name, want := range map[string]string{dir: "neither a version", "": "neither a version", "3.3.6": "too old"} {
		_, err := GetZooKeeper(name, nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", name, err, want)
		}
	}
	err := os.CopyFS(dir, fstest.MapFS{"lib/zookeeper-3.9.2.jar": {}, "lib/zookeeper-jute-3.9.2.jar": {}, "lib/LICENSE.txt": {}})
	if err != nil {
		t.Fatal(err)
	}
	r, err := GetZooKeeper(dir, nil)
	if err != nil || r.Version != (Version{3, 9, 2}) || len(r.Jars) != 2 {
		t.Errorf("%+v, %v", r, err)
	}
}
