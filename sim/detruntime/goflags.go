package detruntime

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
)

// FlagError reports a wrong argument of go test.
type FlagError struct{ text string }

func (e *FlagError) Error() string { return e.text }

func flagErrorf(format string, args ...any) error { return &FlagError{fmt.Sprintf(format, args...)} }

// TestArgs adds the flags that select the deterministic runtime to arguments of go test, and
// writes the overlay if it does not exist yet. If the user has set -tags or -overlay in args or in
// GOFLAGS, it combines the values. The error is an *UnsupportedError if the runtime does not support
// the Go version.
func TestArgs(args []string) ([]string, error) {
	p, err := prepare(args, currentUser())
	if err != nil {
		return nil, err
	}
	if p.tool.linked() {
		return nil, flagErrorf("the go command allows no overlay for %s, because it is in the module cache. 'simrun test' can use it. For other commands, set\n  export GOTOOLCHAIN=local GOROOT=%s PATH=%s:$PATH",
			p.tool.Version, p.tool.Root, filepath.Join(p.tool.Root, "bin"))
	}
	return append(p.flags, p.rest...), nil
}

// Test returns the command go test with args and the deterministic runtime. first is true if
// nothing was compiled yet with this runtime, so that the command compiles the standard library. Without
// the flag -vet the command does not run go vet: go test does, and here it would need to analyze the standard
// library once more. Without the flag -gcflags it has those of quickCompile. See TestArgs for the error.
func Test(args []string) (cmd *exec.Cmd, first bool, err error) { return test(args, currentUser()) }

func test(args []string, u user) (cmd *exec.Cmd, first bool, err error) {
	p, err := prepare(args, u)
	if err != nil {
		return nil, false, err
	}
	if !p.vet {
		p.flags = append(p.flags, "-vet=off")
	}
	if !p.gcflags {
		quick := quickCompile(p.tool, runtime.GOMAXPROCS(0))
		p.flags = append(p.flags, "-gcflags=all="+quick)
		for _, packages := range notInlined {
			p.flags = append(p.flags, "-gcflags="+packages+"="+quick+" -l")
		}
	}
	if p.ldflags == "" || strings.HasPrefix(p.ldflags, "-") { // go test would remove the names of package variables. Later flags have priority
		p.flags = append(p.flags, strings.TrimSpace("-ldflags=-s=false "+p.ldflags))
	}
	cmd = exec.Command("go", slices.Concat([]string{"test"}, p.flags, p.rest)...)
	if p.tool.linked() {
		cmd = exec.Command(filepath.Join(p.tool.Root, "bin", "go"), cmd.Args[1:]...)
		cmd.Env = append(slices.Clip(u.env), "GOTOOLCHAIN=local", "GOROOT="+p.tool.Root)
	}
	f, err := os.OpenFile(filepath.Join(filepath.Dir(p.overlay), "compiled"), os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		f.Close()
	}
	return cmd, err == nil, nil
}

// notInlined are large packages that compile in about half the time without inlining. A run spends little time in each of
// their functions.
var notInlined = []string{
	"github.com/twmb/franz-go/pkg/kmsg", "github.com/twmb/franz-go/pkg/kgo", "github.com/twmb/franz-go/pkg/kadm", "github.com/IBM/sarama",
	module + "/engine/kafka/...", module + "/checks/...", module + "/client/...", module + "/faults/...", module + "/sim/...",
}

// module is the path of Trial's module, which a release changes.
var module = strings.TrimSuffix(reflect.TypeFor[FlagError]().PkgPath(), "/sim/detruntime")

// quickCompile returns flags of the compiler that save CPU time and leave the machine code as it is. With another runtime
// Go compiles every package again, so these flags cost no hit in the build cache.
func quickCompile(tool Toolchain, cores int) string {
	flags := "-dwarf=false" // go test removes debug information from the binaries that it runs
	// The compiler collects no garbage until its heap has this many MB. It refuses debug settings that it does not know.
	settings, _ := os.ReadFile(filepath.Join(tool.Root, "src", "cmd", "compile", "internal", "base", "debug.go"))
	if strings.Contains(string(settings), "\tGCStart ") {
		flags += " -d=gcstart=512"
	}
	if cores <= 4 { // several packages keep these cores busy, and threads within one compiler only add work
		flags += " -c=1"
	}
	return flags
}

// prepared is what a call of the go command needs.
type prepared struct {
	tool    Toolchain
	overlay string
	flags   []string // that select the runtime
	rest    []string // arguments of the user
	vet     bool     // the user has set -vet
	gcflags bool     // the user has set -gcflags
	ldflags string   // of the user
}

func prepare(args []string, u user) (p prepared, err error) {
	own, rest, err := takeFlags(args)
	if err != nil {
		return p, err
	}
	p.rest = rest
	here, err := os.Getwd()
	if err != nil {
		return p, err
	}
	dir := absolute(own["C"], here)
	if p.tool, err = findToolchain(dir, u.env); err != nil {
		return p, err
	}
	for _, f := range splitGoflags(p.tool.Flags) {
		name, value, _ := cutFlag(f)
		if _, given := own[name]; !given { // as for the go command, arguments have priority
			own[name] = value
		}
	}
	_, p.vet = own["vet"]
	_, p.gcflags = own["gcflags"]
	p.ldflags = own["ldflags"]
	var more map[string]string
	if own["overlay"] != "" {
		if more, err = readOverlay(own["overlay"], dir); err != nil {
			return p, err
		}
	}
	cache, err := u.cache()
	if err != nil {
		return p, err
	}
	if p.tool, err = p.tool.outsideModCache(cache); err != nil {
		return p, err
	}
	if p.overlay, err = Write(cache, p.tool, more); err != nil {
		return p, err
	}
	p.flags = []string{"-tags=" + addTag(own["tags"]), "-overlay=" + p.overlay}
	if own["C"] != "" { // the go command wants -C first
		p.flags = slices.Insert(p.flags, 0, "-C="+own["C"])
	}
	return p, nil
}

// addTag adds Tag to a list of build tags, which are separated by commas, or by spaces as in old
// scripts.
func addTag(list string) string {
	tags := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
	if !slices.Contains(tags, Tag) {
		tags = append(tags, Tag)
	}
	return strings.Join(tags, ",")
}

// valueMayBeDashed are the flags of go test whose value can look like another flag.
var valueMayBeDashed = []string{"asmflags", "bench", "exec", "gccgoflags", "gcflags", "ldflags", "run", "skip", "toolexec"}

// takeFlags removes -C, -tags and -overlay from arguments of go test, and returns their values by
// name. It also returns the values of -vet and -gcflags.
func takeFlags(args []string) (own map[string]string, rest []string, err error) {
	own = map[string]string{}
	for i := 0; i < len(args); i++ {
		name, value, hasValue := cutFlag(args[i])
		switch {
		case name == "args": // the others are for the test binary
			return own, append(rest, args[i:]...), nil
		case name == "tags" || name == "overlay" || name == "C":
			if !hasValue {
				if i++; i == len(args) {
					return nil, nil, flagErrorf("the flag -%s needs a value", name)
				}
				value = args[i]
			}
			own[name] = value
		case slices.Contains(valueMayBeDashed, name) && !hasValue && i+1 < len(args):
			own[name] = args[i+1]
			rest = append(rest, args[i], args[i+1])
			i++
		case name == "vet" || name == "gcflags":
			own[name] = value
			rest = append(rest, args[i])
		default:
			rest = append(rest, args[i])
		}
	}
	return own, rest, nil
}

// cutFlag returns the name and the value of a flag. The name is empty if arg is no flag.
func cutFlag(arg string) (name, value string, hasValue bool) {
	flag, isFlag := strings.CutPrefix(arg, "-")
	if !isFlag {
		return "", "", false
	}
	return strings.Cut(strings.TrimPrefix(flag, "-"), "=")
}

// splitGoflags splits the value of GOFLAGS at spaces outside quotes.
func splitGoflags(s string) []string {
	var out []string
	for s = strings.TrimSpace(s); s != ""; s = strings.TrimSpace(s) {
		end := " "
		if s[0] == '\'' || s[0] == '"' {
			end, s = s[:1], s[1:]
		}
		var f string
		f, s, _ = strings.Cut(s, end)
		out = append(out, f)
	}
	return out
}
