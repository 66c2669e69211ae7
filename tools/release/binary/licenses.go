package binary

import (
	"bytes"
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

var license = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)([.-].*)?$`)

// Licenses joins the license files of Go and of all modules in a binary that was built in dir. Most
// of these licenses require that.
func Licenses(dir, bin string) ([]byte, error) {
	info, err := buildinfo.ReadFile(bin)
	if err != nil {
		return nil, err
	}
	query := []string{"list", "-m", "-f", "{{.Path}} {{.Version}}\t{{.Dir}}"}
	for _, d := range info.Deps {
		query = append(query, d.Path)
	}
	list := "Go " + strings.TrimPrefix(info.GoVersion, "go") + "\t"
	for _, args := range [][]string{{"env", "GOROOT"}, query} {
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("go %s: %w", args[0], err)
		}
		list += string(out)
	}
	var all bytes.Buffer
	for _, line := range strings.Split(strings.TrimSpace(list), "\n") {
		name, source, _ := strings.Cut(line, "\t")
		entries, err := os.ReadDir(source)
		if err != nil {
			return nil, err
		}
		found := false
		for _, e := range entries {
			if e.IsDir() || !license.MatchString(e.Name()) {
				continue
			}
			text, err := os.ReadFile(filepath.Join(source, e.Name()))
			if err != nil {
				return nil, err
			}
			found = true
			fmt.Fprintf(&all, "==== %s: %s\n\n%s\n\n", name, e.Name(), bytes.TrimSpace(text))
		}
		if !found && !strings.HasPrefix(name, "Go ") { // some distributions install it in another place; the license of golang.org/x/sys is the same
			return nil, fmt.Errorf("%s has no license file in %s", name, source)
		}
	}
	return all.Bytes(), nil
}
