// Package goprogram (internal) gives a Program of a Go test what a trial does with a Go package: the build that watches its code,
// and the lines of that code behind a failure.
//
// # Invariants
//
//   - a process builds a package once, so all runs of a test have the same program
//   - the process of a run builds nothing, because a build must not be a part of one run only
//
// Not here: running the program (sim/bubble).
package goprogram

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"sync"

	"trial/internal/data/xslices"
	"trial/sim/detruntime"
	"trial/sim/linux"
	"trial/sim/service/gobuild"
)

// Request names a main package.
type Request struct {
	From  string   // the working directory of the program
	Words []string // its command without the arguments
	Env   []string // for the go command
}

// Result is the outcome of a build.
type Result struct {
	Request   Request
	Path      string
	Unwatched string // why Path is the plain program
	Error     string // why there is no program
}

// NotBuiltError asks the process of the test for a build; see Adopt.
type NotBuiltError struct{ Request Request }

func (e *NotBuiltError) Error() string {
	return strings.Join(e.Request.Words, " ") + " is not built yet"
}

var builds struct {
	sync.Mutex
	results []Result
	adopted bool
}

// Results returns those of the builds of this process.
func Results() []Result {
	builds.Lock()
	defer builds.Unlock()
	return slices.Clone(builds.results)
}

// Adopt takes the Results of another process. From now on Build returns a NotBuiltError for any other package.
func Adopt(results []Result) {
	builds.Lock()
	defer builds.Unlock()
	builds.results, builds.adopted = results, true
}

// OfCommand returns the package that a command in dir names, or nil, and the arguments of its program.
func OfCommand(dir string, env, command []string) (*Request, []string) {
	p, args, _ := gobuild.OfCommand(dir, command) // what a trial refuses, such as go run -C, runs as any other command
	if p == nil {
		return nil, nil
	}
	return &Request{dir, command[:len(command)-len(args)], xslices.Filter(env, gobuild.IsVariable)}, args
}

// Build returns the result of the first build of a package. The error is a NotBuiltError, or that of ctx.
func (r Request) Build(ctx context.Context) (Result, error) {
	builds.Lock()
	defer builds.Unlock()
	known := xslices.Find(builds.results, func(x *Result) bool { return reflect.DeepEqual(x.Request, r) })
	if builds.adopted && (known == nil || known.Error != "") { // the other process reports an error, which is no failure of a run
		return Result{}, &NotBuiltError{r}
	} else if known != nil {
		return *known, nil
	}
	result := r.build(ctx)
	if ctx.Err() == nil {
		builds.results = append(builds.results, result)
	}
	return result, ctx.Err()
}

// Instrument is gocode.Build. It is nil without the deterministic runtime, so that a plain test need not compile go/types.
var Instrument func(ctx context.Context, p gobuild.Package, plain string, code *linux.CodeSetting, seenAt func(string) string) (string, error)

// buildFlag, followed by a Request, makes a binary with the deterministic runtime print the Result and exit. Both are JSON.
const buildFlag = "-simtest.build"

// buildInTwin leaves the build to the twin of this test binary, which has Instrument.
func (r Request) buildInTwin(ctx context.Context, twin string) (result Result) {
	request, _ := json.Marshal(r) // strings always encode
	out, err := exec.CommandContext(ctx, twin, buildFlag, string(request)).Output()
	if err == nil {
		err = json.Unmarshal(out[bytes.LastIndexByte(out, '\n')+1:], &result) // the init functions of other packages may print first
	}
	if err != nil {
		return Result{Request: r, Error: fmt.Sprintf("cannot build %s: %v", strings.Join(r.Words, " "), err)}
	}
	return result
}

func (r Request) build(ctx context.Context) Result {
	if Instrument == nil {
		if twin, err := detruntime.FindTwin(); err == nil {
			return r.buildInTwin(ctx, twin)
		}
	}
	named, _, _ := gobuild.OfCommand(r.From, r.Words)
	if named == nil {
		return Result{Request: r, Error: fmt.Sprintf("%s exists only during a run; a Go package must be in your project", r.Words[0])}
	}
	named.Env = r.Env
	p := named.InOwnModule(ctx, r.From)
	plain, err := p.Build(ctx)
	if err != nil {
		return Result{Request: r, Error: err.Error()}
	} else if Instrument == nil {
		return Result{Request: r, Path: plain, Unwatched: "source lines need the deterministic runtime"}
	}
	watched, err := Instrument(ctx, p, plain, &linux.CodeSetting{}, func(path string) string { return path })
	if err != nil {
		return Result{Request: r, Path: plain, Unwatched: err.Error()}
	}
	return Result{Request: r, Path: watched}
}
