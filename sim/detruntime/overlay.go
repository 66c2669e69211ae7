package detruntime

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"trial/internal/file/atomicfile"
)

// overlayJSON is the format of the file that the flag -overlay names.
type overlayJSON struct {
	Replace map[string]string
}

// digest returns a short name for the content of files.
func digest(files map[string]string) string {
	h := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(h, "%s %d\n%s", name, len(files[name]), files[name])
	}
	return hex.EncodeToString(h.Sum(nil))[:12]
}

func writeOverlay(dir string, replace map[string]string) (string, error) {
	text, err := json.MarshalIndent(overlayJSON{replace}, "", "\t")
	if err != nil {
		return "", err
	}
	// The name depends on the content: projects have overlays of their own, and two Go
	// installations can have the same files.
	name := filepath.Join(dir, "overlay-"+digest(map[string]string{"": string(text)})+".json")
	return name, writeFile(name, string(text))
}

// writeFile writes a file unless it has this text already. Readers see the old file or the
// complete new one.
func writeFile(name, text string) error {
	if old, err := os.ReadFile(name); err == nil && string(old) == text {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(name, []byte(text), 0o600)
}

// readOverlay reads a user's overlay file. As the go command does, it takes relative paths from the
// directory in which the command runs.
func readOverlay(name, dir string) (map[string]string, error) {
	text, err := os.ReadFile(absolute(name, dir))
	if err != nil {
		return nil, flagErrorf("-overlay: %v", err)
	}
	var o overlayJSON
	if err := json.Unmarshal(text, &o); err != nil {
		return nil, flagErrorf("-overlay %s: %v", name, err)
	}
	replace := map[string]string{}
	for from, to := range o.Replace {
		if to != "" { // an empty path deletes the file
			to = absolute(to, dir)
		}
		replace[absolute(from, dir)] = to
	}
	return replace, nil
}

func absolute(name, dir string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(dir, name)
}
