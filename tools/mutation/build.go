package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// build compiles a command with the mutants, and returns the path of the binary. It writes only into dir. The number
// of a mutant is its index in sample.
func build(ctx context.Context, root, command, dir string, sample []*mutant) (string, error) {
	texts := map[*source]string{}
	for _, m := range slices.SortedFunc(slices.Values(sample), func(a, b *mutant) int { return b.from - a.from }) {
		text, ok := texts[m.source]
		if !ok {
			text = m.source.text
		}
		texts[m.source] = text[:m.from] + strings.ReplaceAll(m.code, idMark, strconv.Itoa(slices.Index(sample, m))) + text[m.to:]
	}
	replace := map[string]string{}
	for s, text := range texts {
		at := s.file.Offset(s.syntax.Name.End())
		path := filepath.Join(dir, fmt.Sprint(len(replace), "_", filepath.Base(s.path)))
		replace[s.file.Name()] = path
		if err := os.WriteFile(path, []byte(text[:at]+`; import _planted "trial/tools/mutation/planted"`+text[at:]), 0o644); err != nil {
			return "", err
		}
	}
	overlay, binary := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "runner.exe")
	if err := writeJSON(overlay, map[string]any{"Replace": replace}); err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-overlay", overlay, "-o", binary, command)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, out)
	}
	return binary, nil
}

func writeJSON(path string, v any) error {
	text, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(text, '\n'), 0o644)
}
