// Command site writes the live page as a static web site, which needs no server of its own: the simulator runs
// in the browser as WebAssembly.
//
//	go run ./tools/site -o DIR
//
// Not here: the page (sim/page) and the session (sim/lessons/play).
package main

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"trial/sim/page"
)

//go:embed session.js
var session []byte

func main() {
	dir := flag.String("o", "", "write the site to this `directory`")
	flag.Parse()
	if *dir == "" || flag.NArg() > 0 {
		fmt.Fprintln(os.Stderr, "site: name the directory, as in: go run ./tools/site -o site")
		os.Exit(2)
	}
	if err := write(*dir); err != nil {
		fmt.Fprintln(os.Stderr, "site:", err)
		os.Exit(1)
	}
	fmt.Printf("The site is in %s. Any web server can serve it, for example: python3 -m http.server -d %s\n", *dir, *dir)
}

// write writes the files of the site.
func write(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	index, err := indexPage()
	if err != nil {
		return err
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("go env GOROOT: %w", err)
	}
	script, err := workerScript(strings.TrimSpace(string(root)))
	if err != nil {
		return err
	}
	code, err := build(dir)
	if err != nil {
		return err
	}
	for name, content := range map[string][]byte{"index.html": index, "session.js": script, "session.wasm.gz": code} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// indexPage returns the live page with the name of its worker.
func indexPage() ([]byte, error) {
	index := bytes.Replace(page.Live(), []byte(`<html lang="en"`), []byte(`<html lang="en" data-worker="session.js"`), 1)
	if !bytes.Contains(index, []byte("data-worker")) {
		return nil, errors.New("the live page has no place for the name of its worker")
	}
	return index, nil
}

// workerScript returns the script of the worker, with the one of the Go installation that builds the simulator.
func workerScript(goroot string) ([]byte, error) {
	support, err := os.ReadFile(filepath.Join(goroot, "lib/wasm/wasm_exec.js"))
	if err != nil {
		return nil, err
	}
	return append(append(support, '\n'), session...), nil
}

// build compiles the simulator to WebAssembly and compresses it.
func build(dir string) ([]byte, error) {
	out := filepath.Join(dir, "session.wasm")
	defer os.Remove(out)
	cmd := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", out, "trial/tools/site/worker")
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	if text, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("go build: %w\n%s", err, text)
	}
	code, err := os.ReadFile(out)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(code); err != nil {
		return nil, err
	}
	err = w.Close()
	return packed.Bytes(), err
}
