package tidy

import (
	"slices"
	"strconv"
	"strings"
)

// ImportRule defines the imports that are allowed for a set of packages.
type ImportRule struct {
	Of    []string // packages to which the rule applies
	May   []string // packages of this module that they may import, in addition to each other
	Third []string // third-party prefixes they may import
	Why   string
}

// ImportRules define the import directions. For each package the first rule that matches is used. A
// package without a rule is an error.
var ImportRules = []ImportRule{
	{Of: []string{"clock"}, Why: "time is a value and knows nobody"},
	{Of: []string{"internal/atomicfile", "internal/testcache", "internal/verdict", "internal/intern", "internal/must", "internal/mutant", "engine/kafka/weakness", "internal/spell", "internal/javahash", "internal/amount", "internal/lessgc", "internal/reuse", "internal/prefetch", "internal/phrase", "internal/xslices", "internal/parallel", "internal/traceback"}, Why: "words that everybody may use, using nobody"},
	{Of: []string{"internal/textfile"}, Third: []string{"golang.org/x/text"}, Why: "it turns bytes into text, and knows no format"},
	{Of: []string{"internal/escape"}, Third: []string{"al.essio.dev/pkg/shellescape"}, Why: "it turns text into text"},
	{Of: []string{"internal/secret"}, May: []string{"internal/escape"}, Why: "it knows variables and commands, and no test"},
	{Of: []string{"internal/outdir"}, May: []string{"internal/atomicfile"}, Why: "it knows files, and no report"},
	{Of: []string{xkerrPackage}, Third: []string{kerrPackage}, Why: "it completes kerr, so whoever may import kerr may import it"},
	{Of: []string{"internal/linsearch"}, Third: []string{"github.com/anishathalye/porcupine"}, Why: "it bounds a search, and knows no model"},
	{Of: []string{"sim/internal/gotest"}, May: []string{"internal/report", "internal/atomicfile", "internal/detruntime", "internal/escape", "internal/testcache", "sim/climate"}, Why: "it knows go test, and no plan or run"},
	{Of: []string{"internal/input"}, May: []string{"internal/textfile"}, Why: "it reads files, and does not know their meaning"},
	{Of: []string{"internal/cli"}, May: []string{"internal/atomicfile", "internal/escape", "internal/input", "internal/spell", "internal/xslices"},
		Third: []string{"github.com/spf13", "github.com/schollz/progressbar", "golang.org/x/term"}, Why: "it serves all commands, and knows none"},
	{Of: []string{"internal/table"}, May: []string{"internal/prefetch"}, Why: "it stores rows, and knows nothing of their meaning"},
	{Of: []string{"internal/detruntime"}, May: []string{"internal/atomicfile"}, Third: []string{"github.com/gofrs/flock"}, Why: "it edits the source of Go and knows nothing of what runs on it"},
	{Of: []string{"internal/timers"}, May: []string{"engine"}, Why: "a table for engine, clients and simulator, which knows none of them"},
	{Of: []string{"internal/page"}, Why: "it holds files for a browser; what they show comes as bytes"},
	{Of: []string{"internal/testkit/pagetest"}, Why: "it unpacks the data of any page"},
	{Of: []string{"internal/process"}, Third: []string{"golang.org/x/sys"}, Why: "it knows the runtime and nothing of what runs in the processes"},
	{Of: []string{"internal/program/supervisor"}, May: []string{"internal/program/rdtsc", "engine", "disk/ext4", "disk/simdisk", "clock", "clock/virtual"}, Third: []string{"golang.org/x/sys", "golang.org/x/net/dns/dnsmessage"}, Why: "it knows Linux and the simulated disk, and neither Kafka nor the simulator"},
	{Of: []string{"internal/program/rdtsc"}, Why: "it reads a file, and knows no process"},
	{Of: []string{"internal/program/httpcodec"}, Third: []string{"golang.org/x/net/http2"}, Why: "it turns bytes into bytes"},
	{Of: []string{"internal/program/classfile"}, Why: "it turns bytes into bytes"},
	{Of: []string{"internal/program/jvmcode"}, May: []string{"internal/program/classfile"}, Why: "it reads and rewrites classes, and does not know how a JVM runs"},
	{Of: []string{"internal/yamlfile"}, May: []string{"internal/phrase", "internal/spell", "internal/textfile"}, Third: []string{"go.yaml.in/yaml/v3"}, Why: "it parses files, and knows no key"},
	{Of: []string{"internal/kubeyaml"}, May: []string{"internal/yamlfile"}, Third: []string{"go.yaml.in/yaml/v3"}, Why: "it parses files, and knows no kind of resource"},
	{Of: []string{"internal/tlsend"}, Why: "it turns bytes into bytes"},
	{Of: []string{"tools/mutation/planted"}, Why: "every package of a mutated engine imports it"},
	{Of: []string{"tools/mutation/runner"}, May: []string{"tools/mutation/planted", "internal/brokers/oracle", "internal/lessgc", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/scenario"}, Why: "it is compiled for each sample, so it has only what a run needs"},
	{Of: []string{"internal/brokers/oracle"}, May: []string{"sim", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/world", "net/simnet", "disk/simdisk", "engine", "engine/kafka", "engine/kafka/view", "client/requests", "clock", "internal/record", "internal/record/codec", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg", "github.com/klauspost/compress"}, Why: "a replay needs one broker, and judges no guarantee"},
	{Of: []string{"tools/mutation"}, May: []string{"tools/mutation/planted", "internal/xslices"}, Third: []string{"golang.org/x/tools/go/packages"}, Why: "it reads the engine as source, and runs it in other processes"},
	{Of: []string{"tools/release/binary"}, Why: "it runs the go command"},
	{Of: []string{"tools/release/pack"}, Why: "it writes archives of given files"},
	{Of: []string{"tools/release"}, May: []string{"tools/release/binary", "tools/release/pack"}, Third: []string{"golang.org/x/mod"}, Why: "it handles this module as files"},
	{Of: []string{"tools/tidy"}, Third: []string{"golang.org/x/tools/go/packages"}, Why: "the rules must not depend on what they rule"},
	{Of: []string{"internal/freeport"}, Why: "it finds ports, and starts no server"},
	{Of: []string{"internal/kafkadist"}, Why: "it finds jars and JDKs, and starts no broker"},
	{Of: []string{"internal/testkit/testapp"}, Third: []string{"github.com/twmb/franz-go/pkg", "golang.org/x/sys"}, Why: "a service on trial knows nothing of Trial"},
	{Of: []string{"internal/testkit/trytest"}, May: []string{"internal/testkit/testapp"}, Third: []string{"go.yaml.in/yaml/v3"}, Why: "its caller decides how simrun runs"},
	{Of: []string{"internal/testkit/sweep"}, May: []string{"internal/escape", "internal/testcache"}, Why: "it knows nothing of what the seeds test"},
	{Of: []string{"tools/evidence"}, May: []string{"internal/atomicfile"}, Why: "it writes tables, and measures nothing"},
	{Of: []string{"tools/storedplans"}, May: []string{"seeds/...", "sim/cluster/plan", "sim/cluster/run"}, Why: "it reads and runs stored plans for tests"},
	{Of: []string{"tools/scoreboard/..."}, May: []string{"tools/scoreboard/board"}, Why: "it reads the JSON of any release of simrun"},
	{Of: []string{"internal/testkit/faultyhost"}, Third: []string{"golang.org/x/sys"}, Why: "it starts a test again, and knows nothing of what it tests"},
	{Of: []string{"internal/testkit/manual", "tools/release/releasetest"}, Why: "it has files for tests, and knows nothing of their use"},
	{Of: []string{"internal/testkit/fleet"}, May: []string{"internal/cli", "internal/freeport", "internal/testkit/trytest"}, Third: []string{"github.com/twmb/franz-go"}, Why: "it knows brokers only as processes"},
	{Of: []string{"internal/testkit/jartest"}, Why: "it writes an archive, and knows no class"},
	{Of: []string{"internal/testkit/golden"}, Why: "stories know nobody's commands: whoever has a world brings them"},
	{Of: []string{"engine"}, May: []string{"clock"}, Why: "the contract stands alone, so that any engine can be plugged in"},
	{Of: []string{"internal/testkit/echo", "internal/testkit/enginetest"}, May: []string{"engine", "clock", "internal/testkit/echo", "internal/must"}, Third: []string{"github.com/google/go-cmp", "go.uber.org/goleak"},
		Why: "programs that prove the contract must not know a host"},
	{Of: []string{"engine/kafka/view"}, Why: "facts are values"},
	{Of: []string{"engine/kafka/..."}, May: []string{"internal/prefetch", "engine", "clock", "internal/must", "internal/mutant", "internal/spell", "internal/javahash", "internal/record", "internal/record/codec", "internal/timers", "internal/wire", "internal/xslices", "engine/kafka/..."},
		Third: []string{"github.com/twmb/franz-go/pkg", "github.com/xdg-go/scram"}, Why: "the engine is a function of its events: never sim, host, net, disk, faults, checks, client"},
	{Of: []string{"internal/record"}, May: []string{"internal/record/codec"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "a format, no behaviour"},
	{Of: []string{"internal/record/codec"}, May: []string{"internal/reuse"}, Third: []string{"github.com/klauspost/compress", "github.com/pierrec/lz4"}, Why: "bytes to bytes: it knows no batch"},
	{Of: []string{"internal/wire"}, May: []string{"internal/record"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "framing and encoding only"},
	{Of: []string{"internal/wire/shapegen"}, Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "a generator reads kmsg and writes source; nothing imports it"},
	{Of: []string{"internal/wiretap"}, May: []string{"internal/intern", "checks/history", "clock", "internal/record", "internal/wire"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it sees frames only, not clients or brokers"},
	{Of: []string{"client/workload"}, May: []string{"engine", "clock", "checks/history", "internal/record", "internal/record/codec", "internal/wire", "internal/must", "internal/mutant", "internal/javahash", "internal/timers", "client/...", "engine/kafka/setup", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "as the clients; package setup only turns users, ACLs and quotas into requests"},
	{Of: []string{"client/ask"}, May: []string{"client", "internal/phrase", "internal/xslices"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it knows requests, and neither sockets nor the simulator"},
	{Of: []string{"client/zookeeper"}, May: []string{"engine", "clock", "checks/znodes", "internal/timers"},
		Third: []string{"github.com/twmb/franz-go/pkg/kbin"}, Why: "it talks to any release of ZooKeeper by wire"},
	{Of: []string{"client/..."}, May: []string{"engine", "clock", "checks/history", "internal/record", "internal/record/codec", "internal/wire", "internal/must", "internal/mutant", "internal/javahash", "internal/timers", "client/..."},
		Third: []string{"github.com/twmb/franz-go/pkg", "github.com/xdg-go/scram"}, Why: "clients talk to any broker by wire, never to our engine's insides"},
	{Of: []string{"checks/history"}, May: []string{"internal/prefetch", "clock", "internal/table"}, Why: "what was observed is independent of who observed it"},
	{Of: blackBox, May: append([]string{"checks", "checks/history", "clock", "internal/linsearch", "internal/table"}, blackBox...), Third: []string{"github.com/anishathalye/porcupine"},
		Why: "black-box checkers get a history and checks.Allowances, and know no engine, fact or disk"},
	{Of: []string{"checks/internal/whitebox/invariant"}, May: []string{"internal/prefetch", "engine", "engine/kafka/view", "clock", "checks", "checks/...", "internal/javahash", "internal/table", "internal/timers", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "white-box judges see facts, views and responses, not the engine"},
	{Of: []string{"checks/internal/whitebox/allowedloss", "checks/internal/whitebox/eligible", "checks/internal/whitebox/background", "checks/all"}, May: []string{"engine", "engine/kafka/view", "clock", "checks", "checks/...", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "for another engine they get the facts that the network and the disks show"},
	{Of: []string{"checks/internal/model/traffic", "checks/internal/model/fencing", "checks/internal/model/membership", "checks/internal/model/modeltest"},
		May:   []string{"engine", "engine/kafka/view", "clock", "checks", "checks/bytes", "checks/internal/model/...", "checks/internal/pace", "internal/javahash", "internal/record", "internal/timers", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "reference models read requests, records and facts, and no code that decides"},
	{Of: []string{"checks/responses"}, May: []string{"internal/phrase", "checks/internal/model/traffic", "engine", "engine/kafka/view", "engine/kafka/control/image", "engine/kafka/control/configs", "clock", "checks", "checks/internal/pace", "internal/record", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it reads frames, the metadata and the definitions of configs, and no handler of a request"},
	{Of: []string{"checks/internal/model/isr"}, May: []string{"engine", "engine/kafka/view", "clock", "checks", "checks/internal/pace", "internal/timers", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr"}, Why: "a model shares no code with the engine, and no state with other checkers"},
	{Of: []string{"checks/znodes"}, May: []string{"clock", "checks", "internal/linsearch", "internal/xslices"}, Third: []string{"github.com/anishathalye/porcupine"}, Why: "it knows ZooKeeper only by its responses"},
	{Of: []string{"checks/access"}, May: []string{"engine", "engine/kafka/view", "clock", "checks", "internal/xslices"}, Why: "it decides from metadata records, without the authorizer of the engine"},
	{Of: []string{"checks", "checks/..."}, May: []string{"internal/phrase", "internal/reuse", "clock", "checks", "checks/...", "engine", "internal/table", "internal/timers", "internal/xslices"}, Third: []string{"github.com/klauspost/compress", "github.com/pierrec/lz4"},
		Why: "judges know histories and bytes, with decoders of their own, so that a codec bug shows"},
	{Of: []string{"faults/catalog"}, Why: "it has only declarations"},
	{Of: []string{"internal/testkit/faulttest"}, May: []string{"clock", "faults"}, Why: "each executor brings its own world"},
	{Of: []string{"faults"}, May: []string{"clock", "engine", "internal/xslices"}, Why: "faults find the leader through a small interface, never through a Kafka type"},
	{Of: []string{"clock/virtual"}, May: []string{"clock", "internal/must"}, Why: "the timeline knows instants and tasks, not who set them"},
	{Of: []string{"clock/real"}, May: []string{"clock"}, Why: "the machine's clock is the real host's"},
	{Of: []string{"disk/ext4"}, May: []string{"clock"}, Why: "the rules know neither of the disks that follow them"},
	{Of: []string{"net/simnet", "disk/simdisk"}, May: []string{"disk/ext4", "internal/prefetch", "clock", "clock/virtual", "engine", "internal/must", "internal/reuse"}, Why: "simulated devices know the contract and the timeline"},
	{Of: []string{"internal/testkit/disktest"}, May: []string{"engine", "clock"}, Third: []string{"github.com/google/go-cmp"}, Why: "one suite for every disk"},
	{Of: []string{"net/tcpnet", "disk/osdisk"}, May: []string{"clock", "engine", "internal/must"}, Third: []string{"github.com/gofrs/flock", "golang.org/x/sys"},
		Why: "the real edge knows the contract and the operating system"},
	{Of: []string{"sim"}, May: []string{"engine", "clock", "clock/virtual", "net/simnet", "disk/simdisk", "faults", "internal/must"}, Why: "the simulator is engine-neutral: programs and judges arrive by interface"},
	{Of: []string{"sim/testhost"}, May: []string{"internal/lessgc", "sim", "engine", "clock", "net/simnet", "disk/simdisk"}, Why: "tests of every engine and client use it"},
	{Of: []string{"sim/climate"}, May: []string{"engine", "clock", "net/simnet", "disk/simdisk"}, Why: "what plans of every system have in common, and nothing else of them"},
	{Of: []string{"sim/inject"}, May: []string{"sim", "faults", "engine", "clock", "disk/simdisk"}, Why: "it serves the runners of every system"},
	{Of: []string{"sim/trialrun"}, May: []string{"internal/textfile", "sim/internal/seededrand", "sim", "sim/climate", "sim/inject", "engine", "clock", "faults", "net/simnet", "disk/simdisk", "internal/xslices"}, Why: "engine-neutral as sim is, and all that it shows another module can import"},
	{Of: []string{"sim/internal/seededrand"}, May: []string{"engine"}, Why: "it knows crypto/rand and nothing of what runs"},
	{Of: []string{"sim/linear"}, May: []string{"sim/trialrun", "engine", "clock", "internal/linsearch", "internal/phrase", "internal/xslices"}, Third: []string{"github.com/anishathalye/porcupine"},
		Why: "it checks the clients of any system"},
	{Of: []string{"sim/trialtest/gen"}, May: []string{"sim/trialtest/...", "sim/trialrun", "sim/internal/gotest", "internal/escape"}, Third: []string{"pgregory.net/rapid"}, Why: "only tests that use rapid depend on it"},
	{Of: []string{"sim/trialtest/..."}, May: []string{"internal/report", "internal/atomicfile", "sim/trialtest/...", "sim/trialrun", "internal/verdict", "engine", "clock", "faults", "internal/escape", "sim/internal/gotest", "sim/internal/seededrand", "internal/lessgc", "internal/phrase", "internal/textfile", "internal/xslices"},
		Why: "the test of another system compiles neither Kafka nor the supervisor"},
	{Of: []string{"host"}, May: []string{"engine", "clock", "clock/real", "net/tcpnet", "disk/osdisk", "internal/must"}, Third: []string{"golang.org/x/sys"},
		Why: "the real host is engine-neutral"},
	{Of: []string{"sim/cluster/where"}, May: []string{"faults"}, Why: "it is a table that plans, runs and searches read"},
	{Of: []string{"sim/cluster/plan"}, May: []string{"sim/cluster/where", "client/ask", "internal/phrase", "internal/javahash", "sim/climate", "faults", "engine", "engine/kafka", "engine/kafka/setup", "engine/kafka/plog/format", "engine/kafka/control/configs", "engine/kafka/control/image", "client", "client/workload", "checks", "clock", "internal/mutant", "internal/spell", "internal/textfile", "internal/timers", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "a plan is a value: it knows neither how it was generated nor how it is run"},
	{Of: []string{"sim/cluster/situation"}, May: []string{"sim/cluster/plan", "faults", "engine", "client/workload", "clock", "internal/must", "internal/xslices"},
		Why: "it chooses faults for brokers, and runs nothing"},
	{Of: []string{"sim/cluster/scenario"}, May: []string{"client/ask", "internal/escape", "sim/cluster/situation", "internal/must", "internal/service", "sim/cluster/plan", "sim/climate", "faults", "engine", "engine/kafka", "engine/kafka/setup", "engine/kafka/control/configs", "client", "client/workload", "clock", "internal/mutant", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "scenarios generate plans and run nothing"},
	{Of: []string{"sim/cluster/world"}, May: []string{"internal/intern", "client/ask", "client/zookeeper", "sim/cluster/plan", "sim", "sim/inject", "faults", "engine", "engine/kafka/...", "client", "client/workload", "checks", "checks/...", "clock", "disk/simdisk", "net/simnet", "internal/must", "internal/wire", "internal/record", "internal/javahash", "internal/timers", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "the simulated cluster does not know the run that it is part of"},
	{Of: []string{"sim/cluster/internal/audit"}, May: []string{"internal/wiretap", "sim/cluster/plan", "sim/cluster/world", "sim", "engine", "engine/kafka/view", "engine/kafka/ondemand", "checks/access", "clock", "internal/record", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it reads frames, and not the engine's table of permissions"},
	{Of: []string{"sim/cluster/scripted"}, May: []string{"sim/cluster/plan", "sim/cluster/world", "sim", "engine", "engine/kafka/...", "client", "client/workload", "checks", "checks/...", "clock", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "the clients know the cluster, and not the phases or the verdict of a run"},
	{Of: []string{"sim/cluster/run"}, May: []string{"sim/cluster/where", "client/zookeeper", "internal/wiretap", "sim/cluster/internal/audit", "internal/reuse", "internal/table", "sim/cluster/plan", "sim/cluster/world", "sim", "faults", "engine", "engine/kafka/...", "client", "client/workload", "checks", "checks/...", "clock", "disk/simdisk", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "a run takes any plan, whatever scenario it comes from"},
	{Of: []string{"sim/cluster/compare"}, May: []string{"sim/cluster/plan", "sim/cluster/run", "sim", "engine", "engine/kafka/view", "checks", "checks/history", "clock", "internal/wiretap", "internal/xkerr", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it reads runs of any engine, and starts none"},
	{Of: []string{"cmd/simrun/internal/explore"}, May: []string{"internal/phrase", "sim/cluster/situation", "checks/bytes", "client/workload", "sim/cluster/plan", "sim/cluster/scenario", "sim/cluster/run", "sim/cluster/world", "sim", "faults", "engine", "engine/kafka/view", "checks", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it chooses plans and observes runs; others run them, and keep files"},
	{Of: []string{"sim/cluster", "sim/cluster/shrink"}, May: []string{"sim/cluster/...", "faults", "engine", "engine/...", "client/...", "checks", "checks/...", "clock", "internal/mutant", "internal/must", "internal/record", "internal/textfile", "internal/wire", "net/simnet", "disk/simdisk", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "the one place where Kafka meets the simulator"},
	{Of: []string{"internal/report/recording"}, May: []string{"sim/cluster/plan", "sim", "sim/cluster/run", "engine", "engine/kafka/view", "client/workload", "checks", "checks/bytes", "checks/history", "clock", "internal/record", "internal/wire", "internal/wiretap", "internal/phrase", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it keeps what happened, and knows nothing of who asks"},
	{Of: []string{"internal/report/explain"}, May: []string{"internal/service/ledger", "internal/wiretap", "faults", "sim/cluster/plan", "client/workload", "internal/escape", "sim/cluster/world", "internal/wire", "internal/report/recording", "sim/cluster/run", "engine", "engine/kafka/view", "checks", "checks/history", "clock", "internal/xslices", "internal/phrase"}, Third: []string{"github.com/twmb/franz-go/pkg"},
		Why: "it makes sentences from a recording, and knows nothing of who prints them"},
	{Of: []string{"cmd/simrun/internal/matrix"}, May: []string{"internal/report", "sim/strimzi", "sim/cluster/shrink", "sim/cluster/run", "sim/cluster/scenario", "client/workload", "internal/xslices", "sim/cluster/plan", "internal/phrase"}, Why: "combinations of settings are clusters that it asks others about"},
	{Of: []string{"cmd/simrun/internal/sizing"}, May: []string{"internal/amount", "internal/report", "sim/cluster/plan", "sim/cluster/run", "client/workload", "checks/history", "engine", "engine/kafka/view", "clock"}, Why: "it computes, and runs a plan to check the result"},
	{Of: []string{"internal/service/formats"}, May: []string{"internal/phrase", "internal/textfile", "internal/xslices"},
		Third: []string{"github.com/twmb/avro", "github.com/twmb/franz-go/pkg/sr", "github.com/bufbuild/protocompile", "google.golang.org/protobuf", "github.com/santhosh-tekuri/jsonschema/v6"}, Why: "each format has its own library"},
	{Of: []string{"internal/service/digest"}, May: []string{"internal/xslices"}, Why: "it reads files, and knows nothing of a run"},
	{Of: []string{"try/internal/exchange"}, Why: "it reads bytes"},
	{Of: []string{"internal/service/gobuild", "internal/service/gocode/agent"}, Why: "the tests and the programs of users compile them"},
	{Of: []string{"internal/service/gocode"}, May: []string{"internal/service/gobuild", "internal/program"}, Why: "it builds a program, and runs none"},
	{Of: []string{"try/internal/relaunch"}, Why: "it starts a container, and knows nothing of a trial"},
	{Of: []string{"internal/service/oci"}, May: []string{"internal/verdict", "internal/program/supervisor"}, Third: []string{"github.com/google/go-containerregistry", "github.com/klauspost/compress/zstd", "github.com/compose-spec/compose-go/v2/types", "github.com/moby/patternmatcher"}, Why: "it turns images into the files of machines, and runs none"},
	{Of: []string{"internal/service/compare", "try/internal/stores"}, May: []string{"internal/phrase"}, Why: "they know rows, and nothing of a run"},
	{Of: []string{"internal/service/formula"}, May: []string{"internal/xslices", "internal/service/compare"}, Third: []string{"github.com/expr-lang/expr"}, Why: "it evaluates expressions about rows"},
	{Of: []string{"try/internal/stacks"}, May: []string{"internal/traceback", "internal/program/jvmcode", "internal/phrase", "internal/xslices"}, Why: "it reads text"},
	{Of: []string{"internal/report"}, May: []string{"internal/phrase", "internal/verdict", "internal/xslices"}, Why: "plain values that every answer may use"},
	{Of: []string{"internal/report/failure"}, May: []string{"internal/report", "internal/atomicfile", "clock", "internal/report/recording", "internal/report/explain", "sim/cluster/shrink", "sim/cluster/plan", "sim/cluster/run", "internal/service", "internal/service/baseline", "internal/service/promise", "checks", "internal/escape", "internal/input", "internal/phrase", "internal/xslices"},
		Why: "the command and Go tests share it, so it loads no engine and prints nothing"},
	{Of: []string{"internal/report/why"}, May: []string{"internal/report/recording", "internal/report/explain", "sim/cluster/run", "clock", "internal/xslices"}, Why: "it runs plans again and compares results; others print them"},
	{Of: []string{"internal/lessons/stories"}, May: []string{"sim/cluster/run", "sim/cluster/world", "sim/cluster/scenario", "sim/cluster/plan", "internal/lessons/play", "internal/report/recording", "client", "engine/kafka/view", "engine/kafka/control/configs", "checks/history", "clock", "internal/spell", "internal/xslices", "internal/phrase"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it describes runs and counts what happened in them; others print and control them"},
	{Of: []string{"internal/lessons/play"}, May: []string{"internal/report/recording", "internal/report/timeline", "internal/wiretap", "sim", "sim/cluster/...", "engine", "engine/kafka/view", "checks", "checks/history", "client/workload", "clock", "internal/record", "internal/wire", "internal/xslices", "internal/phrase"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it shows a run and adds lines to its plan; its host drives it"},
	{Of: []string{"internal/report/timeline"}, May: []string{"sim/cluster/run", "internal/wiretap", "internal/report/recording", "internal/report/explain", "sim/cluster/plan", "engine", "engine/kafka/view", "client/workload", "checks", "checks/history", "clock", "internal/page", "internal/xslices"}, Why: "it makes the data of a page from a recording, and knows nothing of who opens it"},
	{Of: []string{"internal/report/overview"}, May: []string{"internal/report", "internal/report/timeline", "internal/service", "internal/service/baseline", "internal/service/promise", "internal/service/coverage", "internal/escape", "internal/page", "internal/phrase", "internal/xslices"}, Why: "trials and Go tests share their page, so it knows neither"},
	{Of: []string{"tools/site"}, May: []string{"internal/page"}, Why: "it writes files, and the Go command builds the simulator"},
	{Of: []string{"tools/site/worker"}, May: []string{"internal/lessons/play", "internal/lessons/stories", "clock"}, Why: "a host of the session, as simrun play is"},
	{Of: []string{"sim/strimzi"}, May: []string{"internal/report", "internal/amount", "internal/kubeyaml", "internal/spell", "internal/textfile", "sim/cluster/run", "sim/cluster/plan", "faults", "engine", "engine/kafka/...", "client/workload", "clock", "internal/wire", "internal/xslices", "internal/phrase"}, Third: []string{"go.yaml.in/yaml/v3", "github.com/twmb/franz-go/pkg"},
		Why: "a description of a cluster becomes plans; running them is others' work"},
	{Of: []string{"internal/testkit/servetest"}, May: []string{"engine/kafka"}, Third: []string{"github.com/twmb/franz-go", "go.uber.org/goleak"}, Why: "it uses a cluster that the test has started"},
	{Of: []string{"internal/testkit/tlstest"}, Why: "it makes certificates and knows nothing of their use"},
	{Of: []string{"host/internal/tlsconf"}, May: []string{"internal/textfile"}, Third: []string{"github.com/pavlo-v-chernykh/keystore-go", "software.sslmate.com/src/go-pkcs12", "github.com/youmark/pkcs8"}, Why: "it knows certificates and configs, neither brokers nor their host"},
	{Of: []string{"internal/testkit/oauthtest"}, Third: []string{"github.com/go-jose/go-jose"}, Why: "it issues tokens and knows nothing of their use"},
	{Of: []string{"host/internal/oauth"}, May: []string{"engine/kafka/sasl", "host/internal/tlsconf", "internal/textfile"}, Third: []string{"github.com/go-jose/go-jose"},
		Why: "it knows tokens and identity providers, neither brokers nor their host"},
	{Of: []string{"internal/kafkaenv"}, May: []string{"engine/kafka/control/configs", "engine/kafka/sasl", "internal/clientfile", "internal/configfile", "internal/textfile", "internal/xslices"}, Why: "it translates variables to configs, and starts nothing"},
	{Of: []string{"internal/configfile"}, May: []string{"internal/textfile"}, Third: []string{"github.com/magiconair/properties"}, Why: "it reads files and variables, and knows no config of a broker"},
	{Of: []string{"internal/clientfile"}, Why: "it formats text, and knows nothing of clusters"},
	{Of: []string{"host/internal/monitor"}, May: []string{"engine/kafka/...", "internal/record"}, Why: "it reads brokers, and knows neither HTTP nor faults"},
	{Of: []string{"cmd/simrun/internal/control"}, May: []string{"internal/input", "internal/page", "sim/climate", "host/serve", "engine/kafka/...", "clock"}, Third: []string{"github.com/gofrs/flock", "github.com/prometheus"}, Why: "it reads a running cluster, which needs no Prometheus without it"},
	{Of: []string{"host/serve"}, May: []string{"internal/record", "internal/atomicfile", "internal/mutant", "internal/clientfile", "internal/configfile", "host/internal/oauth", "host/internal/monitor", "internal/textfile", "host", "host/internal/tlsconf", "net/tcpnet", "engine", "engine/kafka/...", "clock", "faults", "internal/spell", "internal/wire"}, Third: []string{"github.com/gofrs/flock", "github.com/twmb/franz-go/pkg", "golang.org/x/sys/unix"},
		Why: "the one place where Kafka meets the real host"},
	{Of: []string{"host/clients"}, May: []string{"client/ask", "internal/textfile", "host", "host/internal/tlsconf", "internal/configfile", "internal/wire", "client", "client/workload", "checks/history", "engine", "engine/kafka/sasl", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it talks to any broker by wire; of the engine it uses only the parser of JAAS"},
	{Of: []string{"cmd/simrun/internal/check"}, May: []string{"internal/atomicfile", "client/ask", "internal/textfile", "internal/input", "host/clients", "client", "client/workload", "checks", "checks/history", "checks/all", "clock", "internal/report", "internal/report/timeline", "internal/cli", "internal/phrase", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it knows a cluster only by its responses"},
	{Of: []string{"cmd/simrun/internal/bench"}, May: []string{"internal/cli", "client/ask", "internal/input", "host/clients", "client", "checks/history", "clock", "engine", "internal/amount", "internal/freeport", "internal/kafkadist", "internal/phrase", "internal/record", "internal/textfile"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg", "github.com/HdrHistogram", "golang.org/x/sys/unix"}, Why: "every broker is another process, Trial's own too"},
	{Of: []string{"internal/brokers/firstrun"}, May: []string{"internal/atomicfile", "sim", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/world", "checks", "client", "clock", "engine", "client/ask", "internal/escape", "internal/phrase", "internal/record", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it asks processes and programs in Go alike, and does not know how they run"},
	{Of: []string{"internal/brokers/inprocess"}, May: []string{"sim", "internal/brokers/observe", "sim/cluster/plan", "sim/cluster/world", "disk/simdisk", "engine", "engine/kafka", "engine/kafka/view", "engine/kafka/control/image"},
		Why: "it runs state machines, and no process"},
	{Of: []string{"internal/service/goprogram"}, May: []string{"internal/detruntime", "internal/service/blame", "internal/service/gobuild", "internal/service/gocode", "internal/program", "internal/service/promise", "internal/service/exits", "internal/xslices"}, Why: "Go tests link it, so it has only the builds and the blame of a trial"},
	{Of: []string{"internal/brokers/enginefile"}, May: []string{"internal/brokers", "sim/cluster/plan", "internal/service/spec"}, Why: "it only gives internal/brokers the parser of trial.yaml"},
	{Of: []string{"sim/simtest/realbroker"}, May: []string{"internal/brokers/enginefile", "internal/brokers", "sim/cluster/plan"}, Why: "it keeps internal/brokers out of the tests that do not use it"},
	{Of: []string{"internal/brokers/observe"}, May: []string{"clock", "sim/cluster/plan", "checks", "checks/bytes", "client", "engine", "engine/kafka/view", "engine/kafka/control/image", "internal/wire", "internal/wiretap", "internal/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg", "github.com/twmb/franz-go/pkg/kbin"}, Why: "it reads frames and disks, and knows no process"},
	{Of: []string{"internal/program/clientlink"}, May: []string{"sim", "sim/cluster/run", "sim/cluster/world", "engine", "faults", "internal/program/supervisor", "internal/wiretap"},
		Third: []string{"golang.org/x/net/http2/hpack"}, Why: "one layer of links for functions, programs and other brokers: it does not know how they run"},
	{Of: []string{"internal/brokers"}, May: []string{"internal/yamlfile", "internal/atomicfile", "internal/brokers/firstrun", "internal/program", "faults", "internal/wiretap", "disk/simdisk", "internal/program/clientlink", "sim", "internal/brokers/observe", "sim/cluster/...", "clock", "engine", "engine/kafka/view", "engine/kafka/control/image", "internal/kafkadist", "internal/phrase", "internal/program/supervisor", "internal/textfile", "internal/wire", "internal/xslices"},
		Third: []string{"github.com/gofrs/flock", "github.com/twmb/franz-go/pkg/kmsg", "github.com/twmb/franz-go/pkg/kbin", "go.yaml.in/yaml/v3"}, Why: "processes as the brokers of a run: it chooses no fault and has no checker"},
	{Of: []string{"internal/program"}, May: []string{"internal/secret", "internal/traceback", "internal/escape", "sim/cluster/plan", "internal/phrase", "internal/service/known", "internal/service/exits", "internal/program/jvmcode", "engine/kafka/sasl", "engine/kafka/view", "internal/program/clientlink", "internal/program/supervisor", "internal/tlsend", "internal/wire", "internal/wiretap", "sim/cluster/run", "sim/cluster/world", "faults", "engine", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr", "github.com/twmb/franz-go/pkg/kmsg", "golang.org/x/sys"}, Why: "programs as guests of a run: it chooses no fault and checks nothing"},
	{Of: []string{"internal/service/exits"}, May: []string{"internal/traceback", "internal/verdict", "internal/phrase", "internal/xslices"}, Why: "it judges exits and stops, and runs nothing"},
	{Of: []string{"internal/service/covering"}, May: []string{"engine"}, Why: "it knows only numbers"},
	{Of: []string{"internal/service"}, May: []string{"sim/cluster/where", "internal/verdict", "internal/service/covering", "internal/must", "internal/phrase", "internal/xslices", "sim/cluster/plan", "faults", "engine", "clock"}, Why: "it chooses faults for services, and runs nothing"},
	{Of: []string{"internal/service/known"}, May: []string{"internal/service", "checks/history", "internal/wiretap"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr", "github.com/twmb/franz-go/pkg/kmsg"}, Why: "it recognizes a problem only by frames"},
	{Of: []string{"internal/service/coverage"}, May: []string{"internal/service", "internal/verdict", "internal/wiretap", "internal/xslices", "internal/service/known", "internal/service/promise"}, Why: "trials and Go tests share it, so it knows neither"},
	{Of: []string{"internal/service/sequence"}, May: []string{"internal/service", "internal/service/exits", "internal/service/promise", "internal/service/rounds", "internal/verdict", "internal/xslices"},
		Why: "simrun try and Go tests share it, so it knows neither"},
	{Of: []string{"internal/service/rounds"}, May: []string{"checks/history", "engine/kafka", "internal/phrase", "internal/verdict", "engine/kafka/ondemand", "sim/cluster/world", "internal/service/known", "internal/service/exits", "sim", "engine", "sim/cluster/where", "engine/kafka/control/configs", "net/simnet", "internal/wiretap", "internal/xslices", "internal/service", "internal/service/promise", "sim/cluster/scenario", "sim/cluster/plan", "sim/cluster/run", "faults", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr", "github.com/twmb/franz-go/pkg/kmsg"}, Why: "programs and Go tests share it, so it does not know how services run"},
	{Of: []string{"internal/service/ledger"}, May: []string{"internal/service", "internal/intern", "internal/xslices", "internal/wire", "internal/wiretap", "sim/cluster/run", "checks", "checks/history", "client", "engine", "engine/kafka/view", "faults", "clock"},
		Third: []string{kerrPackage}, Why: "it has what happened, and no blame or wording"},
	{Of: []string{"internal/service/identity"}, May: []string{"internal/service/ledger", "internal/service", "internal/xslices", "internal/wiretap", "checks/history", "engine/kafka/view", "faults"},
		Why: "users store identities, so no cause and no sentence may change one"},
	{Of: []string{"internal/service/causes"}, May: []string{"internal/service/ledger", "internal/service", "internal/phrase", "internal/xslices", "internal/wire", "internal/wiretap", "sim/cluster/run", "checks", "checks/history", "engine/kafka/view", "faults"},
		Third: []string{kerrPackage, "github.com/twmb/franz-go/pkg/kmsg"}, Why: "a cause is a code with events of the ledger, and has no words"},
	{Of: []string{"internal/service/text"}, May: []string{"internal/service/ledger", "internal/service/causes", "internal/service", "internal/phrase", "internal/xslices", "internal/wire", "internal/wiretap", "internal/report/recording", "sim/cluster/plan", "faults", "clock"},
		Why: "it words the events of a proof"},
	{Of: []string{"internal/service/promise"}, May: []string{"internal/service/baseline", "internal/service", "internal/phrase", "internal/xslices", "internal/wire", "internal/wiretap", "sim/cluster/plan", "sim/cluster/run", "internal/report/...", "checks", "checks/history", "client", "engine", "engine/kafka/view", "faults", "clock"},
		Third: []string{kerrPackage, "github.com/twmb/franz-go/pkg/kmsg"}, Why: "it reads what happened, and does not know how services run"},
	{Of: []string{"internal/service/project"}, May: []string{"internal/yamlfile", "internal/kafkaenv", "sim/strimzi", "sim/cluster/plan", "clock", "host/serve", "engine/kafka/control/configs", "internal/phrase", "internal/textfile", "internal/xslices"},
		Third: []string{"go.yaml.in/yaml/v3", "github.com/compose-spec/compose-go/v2", "github.com/sirupsen/logrus", "github.com/spf13/pflag", "mvdan.cc/sh/v3"}, Why: "it reads a project, and does not know how services run"},
	{Of: []string{"internal/service/spec"}, May: []string{"internal/secret", "internal/program/httpcodec", "internal/yamlfile", "internal/verdict", "internal/service/digest", "internal/service/gobuild", "internal/service/gocode", "internal/wiretap", "net/simnet", "internal/service/formats", "internal/service/formula", "internal/input", "internal/service/oci", "internal/service/project", "internal/service/compare", "clock", "faults", "internal/escape", "internal/kafkadist", "internal/kubeyaml", "internal/spell", "internal/program/supervisor", "internal/textfile", "internal/wire", "sim/cluster/...", "internal/brokers", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Third: []string{"go.yaml.in/yaml/v3", "github.com/compose-spec/compose-go/v2", "golang.org/x/net/http/httpguts", "mvdan.cc/sh/v3/syntax"}, Why: "it describes a trial, and runs nothing"},
	{Of: []string{"internal/service/blame"}, May: []string{"internal/wiretap", "internal/xslices", "internal/program", "internal/service/promise"}, Why: "it reads the events of a run that has ended"},
	{Of: []string{"internal/service/search"}, May: []string{"internal/report", "sim/cluster/where", "clock", "faults", "internal/atomicfile", "internal/verdict", "internal/phrase", "internal/textfile", "internal/xslices", "internal/service/..."}, Why: "it knows runs only through its executor"},
	{Of: []string{"internal/service/baseline"}, May: []string{"engine/kafka/weakness", "internal/yamlfile", "faults", "internal/verdict", "internal/phrase", "internal/atomicfile", "internal/input", "internal/textfile", "internal/xslices", "internal/service/exits", "internal/service/known", "internal/service/identity", "internal/service/ledger", "internal/service"},
		Third: []string{"go.yaml.in/yaml/v3"}, Why: "it matches identities, and must not see an explanation"},
	{Of: []string{"try/internal/shard"}, May: []string{"internal/verdict", "internal/atomicfile", "try/internal/report", "internal/phrase", "internal/xslices", "internal/service/..."}, Why: "it only merges reports"},
	{Of: []string{"try/internal/ruling"}, May: []string{"internal/report/timeline", "internal/verdict", "internal/wiretap", "internal/service/blame", "internal/service/spec", "internal/xslices", "internal/program/supervisor", "internal/service/..."}, Why: "it has only values"},
	{Of: []string{"try/internal/checker"}, May: []string{"internal/verdict", "checks", "sim/cluster/run", "internal/service/formula", "internal/service/compare", "internal/service/spec", "try/internal/ruling", "internal/phrase", "internal/xslices", "internal/service/..."},
		Why: "it judges observations, and reaches no world and no program"},
	{Of: []string{"try/internal/world"}, May: []string{"internal/verdict", "internal/input", "internal/wiretap", "try/internal/checker", "try/internal/ruling", "internal/service/blame", "internal/service/project", "internal/service/formats", "internal/service/spec", "try/internal/stores", "checks", "clock", "engine", "engine/kafka", "faults", "internal/program/supervisor", "sim", "sim/cluster/...", "internal/report/...", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "it runs machines, and knows neither the load nor its effects"},
	{Of: []string{"try/internal/load"}, May: []string{"internal/verdict", "internal/record", "internal/wiretap", "sim/cluster/run", "try/internal/checker", "try/internal/ruling", "try/internal/exchange", "internal/service/spec", "try/internal/stores", "try/internal/world", "client", "clock", "faults", "internal/program/supervisor", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Why: "it sends, and checks no promise"},
	{Of: []string{"try/internal/effect"}, May: []string{"internal/verdict", "internal/wire", "try/internal/checker", "try/internal/ruling", "internal/service/formula", "try/internal/load", "internal/service/spec", "try/internal/world", "clock", "faults", "internal/wiretap", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Third: []string{"github.com/klauspost/compress/zstd", "google.golang.org/protobuf/encoding/protowire"}, Why: "it knows one run"},
	{Of: []string{"try/internal/operations"}, May: []string{"clock", "engine", "internal/input", "internal/linsearch", "internal/phrase", "internal/program", "internal/report/timeline", "internal/service/...", "internal/verdict", "internal/xslices", "sim/linear", "try/internal/ruling", "try/internal/world"},
		Why: "it checks the lines that clients print, and knows no workload"},
	{Of: []string{"try/internal/result"}, May: []string{"internal/verdict", "try/internal/checker", "try/internal/ruling", "try/internal/effect", "internal/service/formula", "try/internal/load", "internal/service/compare", "internal/service/spec", "try/internal/stores", "try/internal/world", "clock", "faults", "internal/wiretap", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Why: "it asks for other runs, and starts none"},
	{Of: []string{"try/internal/look"}, May: []string{"internal/secret", "try/internal/ruling", "internal/input", "internal/service/spec", "try/internal/stacks", "try/internal/world", "clock", "internal/escape", "internal/program/supervisor", "sim/cluster/run", "internal/report/...", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Why: "it gets a world at a moment"},
	{Of: []string{"try/internal/debugger"}, May: []string{"internal/input", "internal/program/supervisor", "internal/program", "internal/service/promise"},
		Why: "it knows one machine and the protocols of debuggers, and no verdict"},
	{Of: []string{"try/internal/report"}, May: []string{"internal/outdir", "internal/secret", "internal/cli", "internal/yamlfile", "internal/verdict", "internal/service/digest", "internal/service/baseline", "try/internal/ruling", "internal/service/blame", "try/internal/debugger", "internal/textfile", "try/internal/effect", "internal/input", "try/internal/load", "try/internal/look", "try/internal/result/...", "internal/service/spec", "try/internal/world", "clock", "engine/kafka/control/configs", "internal/escape", "internal/page", "internal/program/supervisor", "sim/cluster/...", "internal/report/...", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Third: []string{"github.com/gofrs/flock"}, Why: "it reads runs that have ended"},
	{Of: []string{"try/internal/runner"}, May: []string{"internal/verdict", "internal/service/digest", "internal/atomicfile", "internal/wiretap", "internal/service/baseline", "internal/textfile", "try/internal/ruling", "try/internal/debugger", "try/internal/effect", "internal/input", "try/internal/load", "try/internal/look", "try/internal/operations", "try/internal/report", "try/internal/result", "internal/service/spec", "try/internal/world", "clock", "faults", "internal/kafkadist", "internal/program/supervisor", "internal/wire", "sim/cluster/...", "internal/report/...", "internal/phrase", "internal/xslices", "internal/program", "internal/service/promise", "internal/service/..."},
		Why: "it chooses the runs; others describe, play and report them"},
	{Of: []string{"examples/programs/...", "examples/mistakes/..."}, May: []string{"examples/mistakes/internal/kit"}, Third: []string{"github.com/twmb/franz-go/pkg/kgo"}, Why: "a service on trial knows nothing of Trial"},
	{Of: []string{"sim/bubble"}, May: []string{"internal/secret", "internal/traceback", "internal/service/goprogram", "internal/service/exits", "internal/program/clientlink", "internal/tlsend", "internal/program", "internal/reuse", "internal/phrase", "internal/escape", "internal/wiretap", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/world", "sim/cluster", "engine", "clock", "internal/process"}, Why: "a user's client in the simulator: a driver at the real edge, with goroutines, locks and the bubble's clock; the client itself is the user's"},
	{Of: []string{"sim/bubble/acked"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "a hook of one client, which knows nothing of where it runs"},
	{Of: []string{"sim/bubble/kfake"}, May: []string{"internal/traceback", "sim/bubble", "sim/cluster/plan", "sim/cluster/run", "host/serve", "clock", "internal/wire"}, Third: []string{"github.com/twmb/franz-go/pkg"},
		Why: "the API of another package for both kinds of brokers, which know nothing of it"},
	{Of: []string{"sim/internal/property"}, May: []string{"internal/service", "faults"}, Why: "both gen and simtest import it"},
	{Of: []string{"sim/internal/memory"}, May: []string{"internal/process"}, Why: "it knows the runtime and nothing of Kafka"},
	{Of: []string{"sim/internal/coroutine"}, May: []string{"internal/traceback"}, Why: "it knows goroutines and no simulation"},
	{Of: []string{"sim/internal/usercode"}, May: []string{"internal/service/baseline", "internal/traceback", "internal/xslices", "sim/internal/gotest", "sim/internal/memory"}, Why: "it reads stacks and source, and knows no run"},
	{Of: []string{"sim/internal/sharedmem"}, May: []string{"internal/process", "internal/service/promise", "internal/xslices", "sim/internal/memory", "sim/internal/usercode"}, Why: "it examines one run, and starts none"},
	{Of: []string{"sim/internal/aiming"}, May: []string{"clock", "engine", "faults", "internal/service", "internal/wiretap", "internal/xslices", "sim/cluster/run", "sim/internal/testconfig"}, Why: "it proposes faults, and starts no run"},
	{Of: []string{"sim/internal/faultphase"}, May: []string{"checks/history", "clock", "engine", "faults", "internal/service", "internal/service/promise", "internal/xslices", "sim/cluster/...", "sim/internal/testconfig"}, Why: "it schedules faults, and checks nothing"},
	{Of: []string{"sim/internal/fakedb"}, May: []string{"faults", "internal/service/promise", "internal/wiretap", "internal/xslices", "sim/cluster/run"}, Why: "it stores keys, and takes no time"},
	{Of: []string{"sim/internal/sendorder"}, May: []string{"checks/history", "internal/service/promise", "internal/wire", "internal/wiretap", "sim/cluster/scripted"}, Why: "it compares sends with a log, and runs nothing"},
	{Of: []string{"sim/internal/virtualtime"}, May: []string{"internal/process", "internal/verdict", "internal/xslices", "sim", "sim/internal/memory", "sim/internal/testrun", "sim/internal/usercode"}, Why: "it knows package time, and no cluster"},
	{Of: []string{"sim/internal/testconfig"}, May: []string{"clock", "engine/kafka/control/configs", "faults", "internal/brokers/inprocess", "internal/service", "internal/service/rounds", "internal/xslices", "sim/climate", "sim/cluster/..."},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "it makes plans, and runs none"},
	{Of: []string{"sim/internal/testrun"}, May: withFeatures("checks", "clock", "faults", "internal/escape", "internal/phrase", "internal/textfile", "internal/verdict", "internal/xslices", "sim/cluster/...",
		"sim/internal/aiming", "sim/internal/gotest", "sim/internal/property", "sim/internal/sharedmem", "sim/internal/testconfig", "sim/internal/usercode"), Why: "it has the data of a run, and knows neither who makes it nor who reads it"},
	{Of: []string{"sim/internal/child"}, May: []string{"clock", "internal/atomicfile", "internal/detruntime", "internal/escape", "internal/lessgc", "internal/process", "internal/service/goprogram", "internal/testcache", "internal/traceback", "internal/xslices", "sim/cluster/run",
		"sim/internal/gotest", "sim/internal/memory", "sim/internal/testrun", "sim/internal/usercode"}, Why: "it carries attempts and outcomes between processes, and judges none"},
	{Of: []string{"sim/internal/driver"}, May: withFeatures("checks", "clock", "engine", "faults", "internal/atomicfile", "internal/escape", "internal/lessgc", "internal/phrase", "internal/testcache", "internal/verdict", "internal/xslices", "sim/cluster/...", "sim/internal/..."),
		Why: "it knows a run only by its attempt and its outcome"},
	{Of: []string{"sim/simtest/gen"}, May: []string{"sim/internal/gotest", "sim/internal/property", "internal/process", "sim/simtest/...", "internal/service", "sim/cluster/run", "sim/cluster", "sim/cluster/plan", "faults", "client", "client/workload", "clock"}, Third: []string{"pgregory.net/rapid"},
		Why: "it draws; package simtest runs, and does not know rapid"},
	{Of: []string{"cmd/simrun/internal/..."}, May: withFeatures("internal/verdict", "internal/phrase", "internal/atomicfile", "cmd/simrun/internal/planfile", "internal/input", "internal/parallel", "sim/...", "host/...", "checks", "clock", "engine/...", "internal/page", "internal/textfile", "cmd/simrun/internal/explore", "internal/clientfile", "internal/escape", "internal/xslices"),
		Third: []string{"software.sslmate.com/src/go-pkcs12"}, Why: "the work of the commands, without their flags"},
	{Of: []string{"try"}, May: []string{"internal/atomicfile", "internal/testcache", "internal/service/gobuild", "internal/escape", "cmd/simrun"}, Why: "it starts simrun as a program, so the tests of users compile quickly"},
	{Of: []string{"try/command"}, May: withFeatures("internal/secret", "internal/verdict", "internal/atomicfile", "try/internal/...", "sim/...", "clock", "faults", "internal/cli", "internal/escape", "internal/input", "internal/lessgc", "internal/parallel", "internal/phrase", "internal/textfile", "internal/xslices"),
		Third: []string{"github.com/spf13", "golang.org/x/sys", "golang.org/x/term"}, Why: "it reads flags and prints"},
	{Of: []string{"cmd/simtest"}, May: []string{"internal/detruntime", "internal/escape"}, Why: "it must compile quickly"},
	{Of: []string{"seeds/..."}, May: []string{"seeds/expect", "checks", "sim/cluster/plan", "sim/cluster/run", "internal/xslices"}, Why: "a stored plan needs only a run and its result"},
	{Of: []string{"cmd/...", "examples/...", "sim/simtest"}, May: withFeatures("internal/atomicfile", "internal/intern", "sim/internal/gotest", "internal/testcache", "internal/verdict", "cmd/simrun/internal/...", "try/command", "internal/cli", "internal/input", "internal/kafkaenv", "internal/parallel", "sim/...", "sim", "host", "host/...", "faults", "clock", "checks/...", "checks", "client/...", "engine/...", "engine", "internal/amount", "internal/detruntime", "internal/escape", "internal/lessgc", "internal/mutant", "internal/page", "internal/testkit/pagetest", "internal/phrase", "internal/process", "internal/reuse", "internal/spell", "internal/textfile", "internal/wire", "internal/wiretap", "internal/configfile", "internal/xslices", "internal/traceback"),
		Third: []string{"github.com/spf13", "github.com/prometheus", "github.com/schollz/progressbar", "golang.org/x/sys", "golang.org/x/term", "github.com/twmb/franz-go/pkg/kmsg", "pgregory.net/rapid"}, Why: "faces use the whole"},
}

// Whoever may import promise may also import the packages from which it assembles a failure.
const promisePackage = "internal/service/promise"

var partsOfPromise = []string{"internal/service/ledger", "internal/service/identity", "internal/service/causes", "internal/service/text"}

// withFeatures adds the internal packages that build on the simulator to a list.
func withFeatures(packages ...string) []string { return append(packages, features...) }

var blackBox = []string{"checks/internal/marks", "checks/internal/blackbox", "checks/internal/blackbox/partlog", "checks/internal/blackbox/linear", "checks/internal/blackbox/txns", "checks/internal/blackbox/groups", "checks/internal/blackbox/shares", "checks/internal/blackbox/removal"}

// Imports reports imports that no rule allows.
func (t *Tree) Imports() []string {
	var bad []string
	for _, f := range t.Files {
		if f.Test || under(f.Pkg, "tests/...") {
			continue
		}
		rule := ruleFor(f.Pkg)
		if rule == nil {
			bad = append(bad, f.Path+": no import rule covers package "+f.Pkg+"; add one with its reason to tools/tidy/imports.go")
			continue
		}
		for _, im := range f.AST.Imports {
			p, _ := strconv.Unquote(im.Path.Value)
			if !rule.allows(f.Pkg, p) {
				bad = append(bad, t.Pos(im)+": "+f.Pkg+" must not import "+p+": "+rule.Why)
			}
		}
	}
	return bad
}

func ruleFor(pkg string) *ImportRule {
	for i := range ImportRules {
		if under(pkg, ImportRules[i].Of...) {
			return &ImportRules[i]
		}
	}
	return nil
}

func (r *ImportRule) allows(pkg, imported string) bool {
	if own, ok := strings.CutPrefix(imported, Module+"/"); ok {
		return own == pkg || under(own, r.May...) || own == xkerrPackage && r.allows(pkg, kerrPackage) ||
			own == "engine/kafka/weakness" && (pkg == "checks" || pkg == "engine/kafka/view" || under("checks", r.May...) || under("engine/kafka/view", r.May...)) ||
			slices.Contains(partsOfPromise, own) && (pkg == promisePackage || under(promisePackage, r.May...)) ||
			own == "sim/cluster/scripted" && (pkg == "sim/cluster/run" || under("sim/cluster/run", r.May...)) ||
			own == "faults/catalog" && (pkg == "faults" || under("faults", r.May...))
	}
	if first, _, _ := strings.Cut(imported, "/"); !strings.Contains(first, ".") {
		return true // the standard library: see Banned
	}
	return slices.ContainsFunc(r.Third, func(third string) bool { return strings.HasPrefix(imported, third) })
}
