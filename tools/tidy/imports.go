package tidy

import (
	"slices"
	"strconv"
	"strings"
)

// layers are the folders from the top to the bottom. A package belongs to the longest folder that contains it, and imports no
// folder above that.
var layers = []string{
	"tests", "tools", "examples", "cmd", "try", "seeds",
	"sim/simtest", "sim/bubble", "sim/trialtest", "sim/lessons", "sim/testkit", "sim/internal/gotest",
	"sim/service", "sim/brokers", "sim/strimzi", "sim/report", "sim/linux", "sim/cluster", "sim",
	"host", "client", "checks", "faults", "net", "disk", "engine", "clock", "internal",
}

// upward is the one file that imports a higher layer. No build includes it.
const upward = "try/dependencies.go"

// isolation limits the imports of some packages further than their layer does.
type isolation struct {
	of  []string
	may []string // all that they may import beside each other and common, from any module
	not []string // or else, what they must not import
	why string
}

var (
	common = []string{"clock", "internal/data/...", "internal/must", "internal/text/..."}
	kmsg   = "github.com/twmb/franz-go/pkg/..."
	// facts is what a checker of broker internals may import: the events that the engine reports, and its timers and weaknesses.
	facts = []string{"engine", "engine/timers", "engine/kafka/view", "engine/kafka/weakness", kmsg}
)

// isolations has the rules that the layers do not imply. The first that matches a package applies.
var isolations = []isolation{
	{of: []string{"checks/history", "checks/znodes", "checks/internal/marks", "checks/internal/blackbox/..."},
		may: []string{"checks", "engine/kafka/weakness", "github.com/anishathalye/porcupine"},
		why: "black-box checkers get a history, and know no engine, fact or disk"},
	{of: []string{"checks", "checks/bytes", "checks/liveness", "checks/internal/whitebox/converge"},
		may: []string{"checks/history", "checks/internal/pace", "engine", "engine/timers", "engine/kafka/weakness", "github.com/klauspost/compress/...", "github.com/pierrec/lz4/..."},
		why: "they decode bytes themselves, so that a bug in the engine's codec shows"},
	{of: []string{"checks/internal/model/isr", "checks/access"},
		may: append(facts, "checks", "checks/internal/pace", "internal/kafka/xkerr"),
		why: "a model shares no code with the engine, and no state with other checkers"},
	{of: []string{"checks/internal/whitebox/...", "checks/all"},
		may: append(facts, "checks/...", "internal/kafka/javahash", "internal/kafka/xkerr"),
		why: "white-box checkers read facts and disks, without the engine's code or its codec"},
	{of: []string{"checks/responses"}, may: append(facts, "checks/...", "internal/kafka/...", "engine/kafka/control/image", "engine/kafka/control/configs"),
		why: "it reads frames, the metadata and the definitions of configs, and no handler of a request"},
	{of: []string{"checks/..."}, may: append(facts, "internal/kafka/..."), why: "checkers read requests, records and facts, and no code that decides"},
	{of: []string{"client/..."},
		may: []string{"engine", "engine/timers", "engine/kafka/setup", "checks/history", "checks/znodes", "internal/kafka/...", kmsg, "github.com/xdg-go/scram"},
		why: "clients talk to any broker, by the wire protocol"},
	{of: []string{"engine/kafka/..."}, may: []string{"engine", "engine/timers", "internal/kafka/...", "internal/mutant", kmsg, "github.com/xdg-go/scram"},
		why: "the engine is a function of its events"},
	{of: []string{"engine", "engine/timers", "clock/...", "net/...", "disk/...", "faults/...", "host", "sim", "sim/climate", "sim/inject", "sim/trialrun", "sim/linear", "sim/trialtest/..."},
		may: []string{"internal/file/...", "internal/machine/...", "sim/internal/...", "sim/report", "sim/verdict",
			"github.com/anishathalye/porcupine", "github.com/gofrs/flock", "golang.org/x/sys/...", "pgregory.net/rapid"},
		why: "hosts and the simulator run any system, and know nothing of Kafka"},
	{of: []string{"sim/service/identity", "sim/service/baseline"},
		not: []string{"sim/service/causes", "sim/service/text", "sim/service/promise", "sim/report/explain"},
		why: "users store identities, so no cause and no sentence may change one"},
	{of: []string{"try", "cmd/simtest"}, may: []string{"cmd/simrun", "internal/file/atomicfile", "internal/machine/testcache", "sim/detruntime", "sim/service/gobuild"},
		why: "the tests of users must compile it quickly"},
	{of: []string{"examples/programs/...", "examples/mistakes/..."}, may: []string{kmsg}, why: "a service under test knows nothing of Trial"},
}

// Imports reports the imports of a higher layer, and those that break an isolation.
func (t *Tree) Imports() []string {
	var bad []string
	for _, f := range t.Files {
		if f.Test {
			continue
		}
		if layerOf(f.Pkg) < 0 {
			bad = append(bad, f.Path+": "+f.Pkg+" is in no layer of tools/tidy/imports.go")
			continue
		}
		rule := slices.IndexFunc(isolations, func(r isolation) bool { return under(f.Pkg, r.of...) })
		for _, im := range f.AST.Imports {
			path, _ := strconv.Unquote(im.Path.Value)
			pkg, isOwn := strings.CutPrefix(path, Module+"/")
			host, _, _ := strings.Cut(path, "/")
			refuse := func(why string) { bad = append(bad, t.Pos(im)+": "+f.Pkg+" must not import "+path+": "+why) }
			switch {
			case !isOwn && !strings.Contains(host, "."): // the standard library: see Banned
			case isOwn && layerOf(pkg) < layerOf(f.Pkg) && f.Path != upward:
				refuse("it is in a higher layer")
			case rule >= 0 && !isolations[rule].allows(pkg):
				refuse(isolations[rule].why)
			}
		}
	}
	return bad
}

func (r isolation) allows(pkg string) bool {
	if r.not != nil {
		return !under(pkg, r.not...)
	}
	return under(pkg, slices.Concat(common, r.of, r.may)...)
}

// layerOf returns the index of a package's layer, or -1. A folder comes before its parent in layers.
func layerOf(pkg string) int {
	return slices.IndexFunc(layers, func(folder string) bool { return under(pkg, folder+"/...") })
}
