package api_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/tools/api"
)

func TestAnUpdateAddsEntriesAndRemovesNone(t *testing.T) {
	name := filepath.Join(t.TempDir(), "list")
	for file, text := range map[string]string{".txt": "flag --released int\nflag --same int\n", ".next.txt": "flag --tried int\n"} {
		if err := os.WriteFile(name+file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	l := &api.List{Entries: []string{"flag --new int", "flag --same int"}}
	t.Setenv(api.Update, "")
	err := l.Check(name, "go test ./here")
	for _, want := range []string{"flag --released int\nUsers need them", "flag --tried int\nNo release", "flag --new int\n", api.Update + "=1 go test ./here"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the report lacks %q: %v", want, err)
		}
	}
	t.Setenv(api.Update, "1")
	if err := l.Check(name, ""); err == nil || strings.Contains(err.Error(), "--new") || !strings.Contains(err.Error(), "--released") {
		t.Errorf("with %s=1 the lost entries alone are to be reported: %v", api.Update, err)
	}
	if text, _ := os.ReadFile(name + ".next.txt"); string(text) != "flag --new int\nflag --tried int\n" {
		t.Errorf("the file is now\n%s", text)
	}
}
