package gocode

import (
	"context"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"

	"trial/sim/linux"
	"trial/sim/service/gobuild"
	"trial/sim/service/gocode/instrument"
)

//go:embed agent/agent.go agent/values.go
var agentFiles embed.FS

// agentFolder is the place of the agent in the user's module.
const agentFolder = "_trial"

// moduleLine matches the path in a go.mod. Go tests link this package, so golang.org/x/mod would need a line in their go.sum.
var moduleLine = regexp.MustCompile(`(?m)^\s*module[\s("]+([\w.~+-]+(?:/[\w.~+-]+)*)`)

// Build returns the path of the watched program. plain is the result of p.Build. An error says why the code cannot be watched.
//
// seenAt returns the path at which the program will find a file of the host. The watched files are compiled under those paths, so the
// program is the same in every checkout. Unlike with -trimpath, it can still open the files that runtime.Caller names.
func Build(ctx context.Context, p gobuild.Package, plain string, code *linux.CodeSetting, seenAt func(string) string) (string, error) {
	folder := fmt.Sprintf("watched-%.4x", sha256.Sum256(fmt.Appendf(nil, "%q %q", code.Patterns, seenAt(p.Dir))))
	watched := filepath.Join(filepath.Dir(plain), folder, filepath.Base(plain))
	if was, _ := os.ReadFile(watched + ".stamp"); string(was) == stamp(plain, watched) {
		return watched, nil
	}
	files, err := overlay(ctx, p, code, seenAt)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", "trial-overlay")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	list, err := writeOverlay(dir, files)
	if err == nil {
		err = p.BuildTo(ctx, watched, "-overlay", list)
	}
	if err != nil {
		return "", withVersions(ctx, p, errors.New(strings.ReplaceAll(err.Error(), filepath.Base(dir), "overlay")))
	}
	return watched, os.WriteFile(watched+".stamp", []byte(stamp(plain, watched)), 0o666)
}

// withVersions adds the likely cause to an error about the user's code, if the user's Go is newer than Trial's.
func withVersions(ctx context.Context, p gobuild.Package, err error) error {
	theirs, _ := p.Settings(ctx, "GOVERSION") // without it no cause is added
	theirs, ours := version.Lang(strings.TrimSpace(theirs)), version.Lang(runtime.Version())
	if ours == "" || version.Compare(theirs, ours) <= 0 {
		return err
	}
	return fmt.Errorf("it is built with %s, and simrun with %s; build simrun with %[1]s: %[3]w", theirs, ours, err)
}

// stamp changes with Trial and with the programs. The plain one stands for all sources, because it has their build id.
func stamp(plain, watched string) (text string) {
	self, _ := os.Executable()
	for _, name := range []string{self, plain, watched} {
		if info, err := os.Stat(name); err == nil {
			text += fmt.Sprintln(info.Size(), info.ModTime().UnixNano())
		}
	}
	return text
}

// overlay returns the files that the compiler gets beside or in place of the user's, by their paths.
func overlay(ctx context.Context, p gobuild.Package, code *linux.CodeSetting, seenAt func(string) string) (map[string][]byte, error) {
	settings, err := p.Settings(ctx, "GOMOD", "GOFLAGS")
	if err != nil {
		return nil, err
	}
	goMod, goFlags, _ := strings.Cut(settings, "\n")
	if flag := instrument.UnfitFlag(goFlags + " " + strings.Join(p.Flags, " ")); flag != "" {
		return nil, errors.New("it is built with " + flag)
	}
	packages, err := list(ctx, p)
	if err != nil {
		return nil, err
	}
	if main := packages[len(packages)-1]; main.IsLocal() && main.Module != nil { // the root of a workspace has no go.mod
		goMod = filepath.Join(main.Module.Dir, "go.mod")
	}
	text, _ := os.ReadFile(goMod)
	module := moduleLine.FindSubmatch(text)
	if module == nil {
		return nil, errors.New("it is in no module")
	}
	files, sites := map[string][]byte{}, &instrument.Table{Agent: string(module[1]) + "/" + agentFolder}
	sources, err := instrument.Load(packages, code.Owns)
	if err != nil {
		return nil, withVersions(ctx, p, err)
	}
	for _, s := range sources {
		s.CompiledAs = seenAt(s.Path)
		files[s.Path] = sites.Rewrite(s)
	}
	if sites.Len() == 0 {
		return nil, errors.New("none of its files is both in your modules and selected by --code")
	}
	dir := filepath.Join(filepath.Dir(goMod), agentFolder)
	files[filepath.Join(dir, "table.go")] = sites.Source()
	entries, _ := agentFiles.ReadDir("agent")
	for _, e := range entries {
		files[filepath.Join(dir, e.Name())], _ = agentFiles.ReadFile("agent/" + e.Name())
	}
	return files, nil
}

// list returns the packages of a program. The main one is the last.
func list(ctx context.Context, p gobuild.Package) (all []instrument.Package, err error) {
	text, err := p.Run(ctx, "list", "-deps", "-export", "-json=ImportPath,Dir,Export,GoFiles,CgoFiles,EmbedFiles,Imports,ImportMap,Module")
	for d := json.NewDecoder(strings.NewReader(text)); err == nil && (d.More() || all == nil); {
		var x instrument.Package
		err = d.Decode(&x)
		all = append(all, x)
	}
	return all, err
}

// writeOverlay returns the value of the flag -overlay.
func writeOverlay(dir string, files map[string][]byte) (string, error) {
	places := map[string]string{}
	for path, text := range files {
		places[path] = filepath.Join(dir, strconv.Itoa(len(places)), filepath.Base(path))
		err := errors.Join(os.Mkdir(filepath.Dir(places[path]), 0o700), os.WriteFile(places[path], text, 0o600))
		if err != nil {
			return "", err
		}
	}
	name := filepath.Join(dir, "overlay.json")
	text, _ := json.Marshal(map[string]any{"Replace": places})
	return name, os.WriteFile(name, text, 0o600)
}
