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
	{Of: []string{"internal/file/atomicfile", "internal/machine/testcache", "sim/verdict", "internal/data/intern", "internal/must", "internal/mutant", "engine/kafka/weakness", "internal/text/spell", "internal/kafka/javahash", "internal/text/amount", "internal/machine/lessgc", "internal/data/reuse", "internal/data/prefetch", "internal/text/phrase", "internal/data/xslices", "internal/machine/parallel", "internal/text/traceback"}, Why: "words that everybody may use, using nobody"},
	{Of: []string{"internal/file/textfile"}, Third: []string{"golang.org/x/text"}, Why: "it turns bytes into text, and knows no format"},
	{Of: []string{"internal/text/escape"}, Third: []string{"al.essio.dev/pkg/shellescape"}, Why: "it turns text into text"},
	{Of: []string{"internal/text/secret"}, May: []string{"internal/text/escape"}, Why: "it knows variables and commands, and no test"},
	{Of: []string{"try/internal/outdir"}, May: []string{"internal/file/atomicfile"}, Why: "it knows files, and no report"},
	{Of: []string{xkerrPackage}, Third: []string{kerrPackage}, Why: "it completes kerr, so whoever may import kerr may import it"},
	{Of: []string{"internal/data/linsearch"}, Third: []string{"github.com/anishathalye/porcupine"}, Why: "it bounds a search, and knows no model"},
	{Of: []string{"sim/internal/gotest"}, May: []string{"sim/report", "internal/file/atomicfile", "sim/detruntime", "internal/text/escape", "internal/machine/testcache", "sim/climate"}, Why: "it knows go test, and no plan or run"},
	{Of: []string{"internal/file/input"}, May: []string{"internal/file/textfile"}, Why: "it reads files, and does not know their meaning"},
	{Of: []string{"internal/cli"}, May: []string{"internal/file/atomicfile", "internal/text/escape", "internal/file/input", "internal/text/spell", "internal/data/xslices"},
		Third: []string{"github.com/spf13", "github.com/schollz/progressbar", "golang.org/x/term"}, Why: "it serves all commands, and knows none"},
	{Of: []string{"internal/data/table"}, May: []string{"internal/data/prefetch"}, Why: "it stores rows, and knows nothing of their meaning"},
	{Of: []string{"sim/detruntime"}, May: []string{"internal/file/atomicfile"}, Third: []string{"github.com/gofrs/flock"}, Why: "it edits the source of Go and knows nothing of what runs on it"},
	{Of: []string{"engine/timers"}, May: []string{"engine"}, Why: "a table for engine, clients and simulator, which knows none of them"},
	{Of: []string{"sim/page"}, Why: "it holds files for a browser; what they show comes as bytes"},
	{Of: []string{"sim/testkit/pagetest"}, Why: "it unpacks the data of any page"},
	{Of: []string{"sim/internal/process"}, Third: []string{"golang.org/x/sys"}, Why: "it knows the runtime and nothing of what runs in the processes"},
	{Of: []string{"sim/linux/supervisor"}, May: []string{"sim/linux/supervisor/internal/rdtsc", "engine", "disk/ext4", "disk/simdisk", "clock", "clock/virtual"}, Third: []string{"golang.org/x/sys", "golang.org/x/net/dns/dnsmessage"}, Why: "it knows Linux and the simulated disk, and neither Kafka nor the simulator"},
	{Of: []string{"sim/linux/supervisor/internal/rdtsc"}, Why: "it reads a file, and knows no process"},
	{Of: []string{"sim/linux/httpcodec"}, Third: []string{"golang.org/x/net/http2"}, Why: "it turns bytes into bytes"},
	{Of: []string{"sim/linux/jvmcode/internal/classfile"}, Why: "it turns bytes into bytes"},
	{Of: []string{"sim/linux/jvmcode"}, May: []string{"sim/linux/jvmcode/internal/classfile"}, Why: "it reads and rewrites classes, and does not know how a JVM runs"},
	{Of: []string{"internal/file/yamlfile"}, May: []string{"internal/text/phrase", "internal/text/spell", "internal/file/textfile"}, Third: []string{"go.yaml.in/yaml/v3"}, Why: "it parses files, and knows no key"},
	{Of: []string{"internal/file/kubeyaml"}, May: []string{"internal/file/yamlfile"}, Third: []string{"go.yaml.in/yaml/v3"}, Why: "it parses files, and knows no kind of resource"},
	{Of: []string{"sim/internal/tlsend"}, Why: "it turns bytes into bytes"},
	{Of: []string{"tools/mutation/planted"}, Why: "every package of a mutated engine imports it"},
	{Of: []string{"tools/mutation/runner"}, May: []string{"tools/mutation/planted", "sim/brokers/oracle", "internal/machine/lessgc", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/scenario"}, Why: "it is compiled for each sample, so it has only what a run needs"},
	{Of: []string{"sim/brokers/oracle"}, May: []string{"sim", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/world", "net/simnet", "disk/simdisk", "engine", "engine/kafka", "engine/kafka/view", "client/requests", "clock", "internal/kafka/record", "internal/kafka/record/codec", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg", "github.com/klauspost/compress"}, Why: "a replay needs one broker, and judges no guarantee"},
	{Of: []string{"tools/mutation"}, May: []string{"tools/mutation/planted", "internal/data/xslices"}, Third: []string{"golang.org/x/tools/go/packages"}, Why: "it reads the engine as source, and runs it in other processes"},
	{Of: []string{"tools/release/binary"}, Why: "it runs the go command"},
	{Of: []string{"tools/release/pack"}, Why: "it writes archives of given files"},
	{Of: []string{"tools/release"}, May: []string{"tools/release/binary", "tools/release/pack"}, Third: []string{"golang.org/x/mod"}, Why: "it handles this module as files"},
	{Of: []string{"tools/tidy"}, Third: []string{"golang.org/x/tools/go/packages"}, Why: "the rules must not depend on what they rule"},
	{Of: []string{"internal/machine/freeport"}, Why: "it finds ports, and starts no server"},
	{Of: []string{"sim/kafkadist"}, Why: "it finds jars and JDKs, and starts no broker"},
	{Of: []string{"sim/testkit/testapp"}, Third: []string{"github.com/twmb/franz-go/pkg", "golang.org/x/sys"}, Why: "a service on trial knows nothing of Trial"},
	{Of: []string{"sim/testkit/trytest"}, May: []string{"sim/testkit/testapp"}, Third: []string{"go.yaml.in/yaml/v3"}, Why: "its caller decides how simrun runs"},
	{Of: []string{"sim/testkit/sweep"}, May: []string{"internal/text/escape", "internal/machine/testcache"}, Why: "it knows nothing of what the seeds test"},
	{Of: []string{"tools/evidence"}, May: []string{"internal/file/atomicfile"}, Why: "it writes tables, and measures nothing"},
	{Of: []string{"tools/storedplans"}, May: []string{"seeds/...", "sim/cluster/plan", "sim/cluster/run"}, Why: "it reads and runs stored plans for tests"},
	{Of: []string{"tools/scoreboard/..."}, May: []string{"tools/scoreboard/board"}, Why: "it reads the JSON of any release of simrun"},
	{Of: []string{"sim/testkit/faultyhost"}, Third: []string{"golang.org/x/sys"}, Why: "it starts a test again, and knows nothing of what it tests"},
	{Of: []string{"sim/testkit/manual", "tools/release/releasetest"}, Why: "it has files for tests, and knows nothing of their use"},
	{Of: []string{"sim/testkit/fleet"}, May: []string{"internal/cli", "internal/machine/freeport", "sim/testkit/trytest"}, Third: []string{"github.com/twmb/franz-go"}, Why: "it knows brokers only as processes"},
	{Of: []string{"sim/testkit/jartest"}, Why: "it writes an archive, and knows no class"},
	{Of: []string{"sim/testkit/golden"}, Why: "stories know nobody's commands: whoever has a world brings them"},
	{Of: []string{"engine"}, May: []string{"clock"}, Why: "the contract stands alone, so that any engine can be plugged in"},
	{Of: []string{"sim/testkit/echo", "sim/testkit/enginetest"}, May: []string{"engine", "clock", "sim/testkit/echo", "internal/must"}, Third: []string{"github.com/google/go-cmp", "go.uber.org/goleak"},
		Why: "programs that prove the contract must not know a host"},
	{Of: []string{"engine/kafka/view"}, Why: "facts are values"},
	{Of: []string{"engine/kafka/..."}, May: []string{"internal/data/prefetch", "engine", "clock", "internal/must", "internal/mutant", "internal/text/spell", "internal/kafka/javahash", "internal/kafka/record", "internal/kafka/record/codec", "engine/timers", "internal/kafka/wire", "internal/data/xslices", "engine/kafka/..."},
		Third: []string{"github.com/twmb/franz-go/pkg", "github.com/xdg-go/scram"}, Why: "the engine is a function of its events: never sim, host, net, disk, faults, checks, client"},
	{Of: []string{"internal/kafka/record"}, May: []string{"internal/kafka/record/codec"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "a format, no behaviour"},
	{Of: []string{"internal/kafka/record/codec"}, May: []string{"internal/data/reuse"}, Third: []string{"github.com/klauspost/compress", "github.com/pierrec/lz4"}, Why: "bytes to bytes: it knows no batch"},
	{Of: []string{"internal/kafka/wire"}, May: []string{"internal/kafka/record"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "framing and encoding only"},
	{Of: []string{"internal/kafka/wire/shapegen"}, Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "a generator reads kmsg and writes source; nothing imports it"},
	{Of: []string{"checks/wiretap"}, May: []string{"internal/data/intern", "checks/history", "clock", "internal/kafka/record", "internal/kafka/wire"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it sees frames only, not clients or brokers"},
	{Of: []string{"client/workload"}, May: []string{"engine", "clock", "checks/history", "internal/kafka/record", "internal/kafka/record/codec", "internal/kafka/wire", "internal/must", "internal/mutant", "internal/kafka/javahash", "engine/timers", "client/...", "engine/kafka/setup", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "as the clients; package setup only turns users, ACLs and quotas into requests"},
	{Of: []string{"client/ask"}, May: []string{"client", "internal/text/phrase", "internal/data/xslices"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it knows requests, and neither sockets nor the simulator"},
	{Of: []string{"client/zookeeper"}, May: []string{"engine", "clock", "checks/znodes", "engine/timers"},
		Third: []string{"github.com/twmb/franz-go/pkg/kbin"}, Why: "it talks to any release of ZooKeeper by wire"},
	{Of: []string{"client/..."}, May: []string{"engine", "clock", "checks/history", "internal/kafka/record", "internal/kafka/record/codec", "internal/kafka/wire", "internal/must", "internal/mutant", "internal/kafka/javahash", "engine/timers", "client/..."},
		Third: []string{"github.com/twmb/franz-go/pkg", "github.com/xdg-go/scram"}, Why: "clients talk to any broker by wire, never to our engine's insides"},
	{Of: []string{"checks/history"}, May: []string{"internal/data/prefetch", "clock", "internal/data/table"}, Why: "what was observed is independent of who observed it"},
	{Of: blackBox, May: append([]string{"checks", "checks/history", "clock", "internal/data/linsearch", "internal/data/table"}, blackBox...), Third: []string{"github.com/anishathalye/porcupine"},
		Why: "black-box checkers get a history and checks.Allowances, and know no engine, fact or disk"},
	{Of: []string{"checks/internal/whitebox/invariant"}, May: []string{"internal/data/prefetch", "engine", "engine/kafka/view", "clock", "checks", "checks/...", "internal/kafka/javahash", "internal/data/table", "engine/timers", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "white-box judges see facts, views and responses, not the engine"},
	{Of: []string{"checks/internal/whitebox/allowedloss", "checks/internal/whitebox/eligible", "checks/internal/whitebox/background", "checks/all"}, May: []string{"engine", "engine/kafka/view", "clock", "checks", "checks/...", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "for another engine they get the facts that the network and the disks show"},
	{Of: []string{"checks/internal/model/traffic", "checks/internal/model/fencing", "checks/internal/model/membership", "checks/internal/model/modeltest"},
		May:   []string{"engine", "engine/kafka/view", "clock", "checks", "checks/bytes", "checks/internal/model/...", "checks/internal/pace", "internal/kafka/javahash", "internal/kafka/record", "engine/timers", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "reference models read requests, records and facts, and no code that decides"},
	{Of: []string{"checks/responses"}, May: []string{"internal/text/phrase", "checks/internal/model/traffic", "engine", "engine/kafka/view", "engine/kafka/control/image", "engine/kafka/control/configs", "clock", "checks", "checks/internal/pace", "internal/kafka/record", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it reads frames, the metadata and the definitions of configs, and no handler of a request"},
	{Of: []string{"checks/internal/model/isr"}, May: []string{"engine", "engine/kafka/view", "clock", "checks", "checks/internal/pace", "engine/timers", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr"}, Why: "a model shares no code with the engine, and no state with other checkers"},
	{Of: []string{"checks/znodes"}, May: []string{"clock", "checks", "internal/data/linsearch", "internal/data/xslices"}, Third: []string{"github.com/anishathalye/porcupine"}, Why: "it knows ZooKeeper only by its responses"},
	{Of: []string{"checks/access"}, May: []string{"engine", "engine/kafka/view", "clock", "checks", "internal/data/xslices"}, Why: "it decides from metadata records, without the authorizer of the engine"},
	{Of: []string{"checks", "checks/..."}, May: []string{"internal/text/phrase", "internal/data/reuse", "clock", "checks", "checks/...", "engine", "internal/data/table", "engine/timers", "internal/data/xslices"}, Third: []string{"github.com/klauspost/compress", "github.com/pierrec/lz4"},
		Why: "judges know histories and bytes, with decoders of their own, so that a codec bug shows"},
	{Of: []string{"faults/catalog"}, Why: "it has only declarations"},
	{Of: []string{"sim/testkit/faulttest"}, May: []string{"clock", "faults"}, Why: "each executor brings its own world"},
	{Of: []string{"faults"}, May: []string{"clock", "engine", "internal/data/xslices"}, Why: "faults find the leader through a small interface, never through a Kafka type"},
	{Of: []string{"clock/virtual"}, May: []string{"clock", "internal/must"}, Why: "the timeline knows instants and tasks, not who set them"},
	{Of: []string{"clock/real"}, May: []string{"clock"}, Why: "the machine's clock is the real host's"},
	{Of: []string{"disk/ext4"}, May: []string{"clock"}, Why: "the rules know neither of the disks that follow them"},
	{Of: []string{"net/simnet", "disk/simdisk"}, May: []string{"disk/ext4", "internal/data/prefetch", "clock", "clock/virtual", "engine", "internal/must", "internal/data/reuse"}, Why: "simulated devices know the contract and the timeline"},
	{Of: []string{"disk/internal/disktest"}, May: []string{"engine", "clock"}, Third: []string{"github.com/google/go-cmp"}, Why: "one suite for every disk"},
	{Of: []string{"net/tcpnet", "disk/osdisk"}, May: []string{"clock", "engine", "internal/must"}, Third: []string{"github.com/gofrs/flock", "golang.org/x/sys"},
		Why: "the real edge knows the contract and the operating system"},
	{Of: []string{"sim"}, May: []string{"engine", "clock", "clock/virtual", "net/simnet", "disk/simdisk", "faults", "internal/must"}, Why: "the simulator is engine-neutral: programs and judges arrive by interface"},
	{Of: []string{"sim/testhost"}, May: []string{"internal/machine/lessgc", "sim", "engine", "clock", "net/simnet", "disk/simdisk"}, Why: "tests of every engine and client use it"},
	{Of: []string{"sim/climate"}, May: []string{"engine", "clock", "net/simnet", "disk/simdisk"}, Why: "what plans of every system have in common, and nothing else of them"},
	{Of: []string{"sim/inject"}, May: []string{"sim", "faults", "engine", "clock", "disk/simdisk"}, Why: "it serves the runners of every system"},
	{Of: []string{"sim/trialrun"}, May: []string{"internal/file/textfile", "sim/internal/seededrand", "sim", "sim/climate", "sim/inject", "engine", "clock", "faults", "net/simnet", "disk/simdisk", "internal/data/xslices"}, Why: "engine-neutral as sim is, and all that it shows another module can import"},
	{Of: []string{"sim/internal/seededrand"}, May: []string{"engine"}, Why: "it knows crypto/rand and nothing of what runs"},
	{Of: []string{"sim/linear"}, May: []string{"sim/trialrun", "engine", "clock", "internal/data/linsearch", "internal/text/phrase", "internal/data/xslices"}, Third: []string{"github.com/anishathalye/porcupine"},
		Why: "it checks the clients of any system"},
	{Of: []string{"sim/trialtest/gen"}, May: []string{"sim/trialtest/...", "sim/trialrun", "sim/internal/gotest", "internal/text/escape"}, Third: []string{"pgregory.net/rapid"}, Why: "only tests that use rapid depend on it"},
	{Of: []string{"sim/trialtest/..."}, May: []string{"sim/report", "internal/file/atomicfile", "sim/trialtest/...", "sim/trialrun", "sim/verdict", "engine", "clock", "faults", "internal/text/escape", "sim/internal/gotest", "sim/internal/seededrand", "internal/machine/lessgc", "internal/text/phrase", "internal/file/textfile", "internal/data/xslices"},
		Why: "the test of another system compiles neither Kafka nor the supervisor"},
	{Of: []string{"host"}, May: []string{"engine", "clock", "clock/real", "net/tcpnet", "disk/osdisk", "internal/must"}, Third: []string{"golang.org/x/sys"},
		Why: "the real host is engine-neutral"},
	{Of: []string{"sim/cluster/where"}, May: []string{"faults"}, Why: "it is a table that plans, runs and searches read"},
	{Of: []string{"sim/cluster/plan"}, May: []string{"sim/cluster/where", "client/ask", "internal/text/phrase", "internal/kafka/javahash", "sim/climate", "faults", "engine", "engine/kafka", "engine/kafka/setup", "engine/kafka/plog/format", "engine/kafka/control/configs", "engine/kafka/control/image", "client", "client/workload", "checks", "clock", "internal/mutant", "internal/text/spell", "internal/file/textfile", "engine/timers", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "a plan is a value: it knows neither how it was generated nor how it is run"},
	{Of: []string{"sim/cluster/situation"}, May: []string{"sim/cluster/plan", "faults", "engine", "client/workload", "clock", "internal/must", "internal/data/xslices"},
		Why: "it chooses faults for brokers, and runs nothing"},
	{Of: []string{"sim/cluster/scenario"}, May: []string{"client/ask", "internal/text/escape", "sim/cluster/situation", "internal/must", "sim/service", "sim/cluster/plan", "sim/climate", "faults", "engine", "engine/kafka", "engine/kafka/setup", "engine/kafka/control/configs", "client", "client/workload", "clock", "internal/mutant", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "scenarios generate plans and run nothing"},
	{Of: []string{"sim/cluster/world"}, May: []string{"internal/data/intern", "client/ask", "client/zookeeper", "sim/cluster/plan", "sim", "sim/inject", "faults", "engine", "engine/kafka/...", "client", "client/workload", "checks", "checks/...", "clock", "disk/simdisk", "net/simnet", "internal/must", "internal/kafka/wire", "internal/kafka/record", "internal/kafka/javahash", "engine/timers", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "the simulated cluster does not know the run that it is part of"},
	{Of: []string{"sim/cluster/internal/audit"}, May: []string{"checks/wiretap", "sim/cluster/plan", "sim/cluster/world", "sim", "engine", "engine/kafka/view", "engine/kafka/ondemand", "checks/access", "clock", "internal/kafka/record", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it reads frames, and not the engine's table of permissions"},
	{Of: []string{"sim/cluster/scripted"}, May: []string{"sim/cluster/plan", "sim/cluster/world", "sim", "engine", "engine/kafka/...", "client", "client/workload", "checks", "checks/...", "clock", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "the clients know the cluster, and not the phases or the verdict of a run"},
	{Of: []string{"sim/cluster/run"}, May: []string{"sim/cluster/where", "client/zookeeper", "checks/wiretap", "sim/cluster/internal/audit", "internal/data/reuse", "internal/data/table", "sim/cluster/plan", "sim/cluster/world", "sim", "faults", "engine", "engine/kafka/...", "client", "client/workload", "checks", "checks/...", "clock", "disk/simdisk", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "a run takes any plan, whatever scenario it comes from"},
	{Of: []string{"sim/cluster/compare"}, May: []string{"sim/cluster/plan", "sim/cluster/run", "sim", "engine", "engine/kafka/view", "checks", "checks/history", "clock", "checks/wiretap", "internal/kafka/xkerr", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it reads runs of any engine, and starts none"},
	{Of: []string{"cmd/simrun/internal/explore"}, May: []string{"internal/text/phrase", "sim/cluster/situation", "checks/bytes", "client/workload", "sim/cluster/plan", "sim/cluster/scenario", "sim/cluster/run", "sim/cluster/world", "sim", "faults", "engine", "engine/kafka/view", "checks", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it chooses plans and observes runs; others run them, and keep files"},
	{Of: []string{"sim/cluster", "sim/cluster/shrink"}, May: []string{"sim/cluster/...", "faults", "engine", "engine/...", "client/...", "checks", "checks/...", "clock", "internal/mutant", "internal/must", "internal/kafka/record", "internal/file/textfile", "internal/kafka/wire", "net/simnet", "disk/simdisk", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "the one place where Kafka meets the simulator"},
	{Of: []string{"sim/report/recording"}, May: []string{"sim/cluster/plan", "sim", "sim/cluster/run", "engine", "engine/kafka/view", "client/workload", "checks", "checks/bytes", "checks/history", "clock", "internal/kafka/record", "internal/kafka/wire", "checks/wiretap", "internal/text/phrase", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it keeps what happened, and knows nothing of who asks"},
	{Of: []string{"sim/report/explain"}, May: []string{"sim/service/ledger", "checks/wiretap", "faults", "sim/cluster/plan", "client/workload", "internal/text/escape", "sim/cluster/world", "internal/kafka/wire", "sim/report/recording", "sim/cluster/run", "engine", "engine/kafka/view", "checks", "checks/history", "clock", "internal/data/xslices", "internal/text/phrase"}, Third: []string{"github.com/twmb/franz-go/pkg"},
		Why: "it makes sentences from a recording, and knows nothing of who prints them"},
	{Of: []string{"cmd/simrun/internal/matrix"}, May: []string{"sim/report", "sim/strimzi", "sim/cluster/shrink", "sim/cluster/run", "sim/cluster/scenario", "client/workload", "internal/data/xslices", "sim/cluster/plan", "internal/text/phrase"}, Why: "combinations of settings are clusters that it asks others about"},
	{Of: []string{"cmd/simrun/internal/sizing"}, May: []string{"internal/text/amount", "sim/report", "sim/cluster/plan", "sim/cluster/run", "client/workload", "checks/history", "engine", "engine/kafka/view", "clock"}, Why: "it computes, and runs a plan to check the result"},
	{Of: []string{"sim/service/formats"}, May: []string{"internal/text/phrase", "internal/file/textfile", "internal/data/xslices"},
		Third: []string{"github.com/twmb/avro", "github.com/twmb/franz-go/pkg/sr", "github.com/bufbuild/protocompile", "google.golang.org/protobuf", "github.com/santhosh-tekuri/jsonschema/v6"}, Why: "each format has its own library"},
	{Of: []string{"sim/service/digest"}, May: []string{"internal/data/xslices"}, Why: "it reads files, and knows nothing of a run"},
	{Of: []string{"try/internal/exchange"}, Why: "it reads bytes"},
	{Of: []string{"sim/service/gobuild", "sim/service/gocode/agent"}, Why: "the tests and the programs of users compile them"},
	{Of: []string{"sim/service/gocode"}, May: []string{"sim/service/gobuild", "sim/linux"}, Why: "it builds a program, and runs none"},
	{Of: []string{"try/internal/relaunch"}, Why: "it starts a container, and knows nothing of a trial"},
	{Of: []string{"sim/service/oci"}, May: []string{"sim/verdict", "sim/linux/supervisor"}, Third: []string{"github.com/google/go-containerregistry", "github.com/klauspost/compress/zstd", "github.com/compose-spec/compose-go/v2/types", "github.com/moby/patternmatcher"}, Why: "it turns images into the files of machines, and runs none"},
	{Of: []string{"sim/service/compare", "try/internal/stores"}, May: []string{"internal/text/phrase"}, Why: "they know rows, and nothing of a run"},
	{Of: []string{"sim/service/formula"}, May: []string{"internal/data/xslices", "sim/service/compare"}, Third: []string{"github.com/expr-lang/expr"}, Why: "it evaluates expressions about rows"},
	{Of: []string{"try/internal/stacks"}, May: []string{"internal/text/traceback", "sim/linux/jvmcode", "internal/text/phrase", "internal/data/xslices"}, Why: "it reads text"},
	{Of: []string{"sim/report"}, May: []string{"internal/text/phrase", "sim/verdict", "internal/data/xslices"}, Why: "plain values that every answer may use"},
	{Of: []string{"sim/service/failure"}, May: []string{"sim/report", "internal/file/atomicfile", "clock", "sim/report/recording", "sim/report/explain", "sim/cluster/shrink", "sim/cluster/plan", "sim/cluster/run", "sim/service", "sim/service/baseline", "sim/service/promise", "checks", "internal/text/escape", "internal/file/input", "internal/text/phrase", "internal/data/xslices"},
		Why: "the command and Go tests share it, so it loads no engine and prints nothing"},
	{Of: []string{"sim/report/why"}, May: []string{"sim/report/recording", "sim/report/explain", "sim/cluster/run", "clock", "internal/data/xslices"}, Why: "it runs plans again and compares results; others print them"},
	{Of: []string{"sim/lessons/stories"}, May: []string{"sim/cluster/run", "sim/cluster/world", "sim/cluster/scenario", "sim/cluster/plan", "sim/lessons/play", "sim/report/recording", "client", "engine/kafka/view", "engine/kafka/control/configs", "checks/history", "clock", "internal/text/spell", "internal/data/xslices", "internal/text/phrase"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it describes runs and counts what happened in them; others print and control them"},
	{Of: []string{"sim/lessons/play"}, May: []string{"sim/report/recording", "sim/report/timeline", "checks/wiretap", "sim", "sim/cluster/...", "engine", "engine/kafka/view", "checks", "checks/history", "client/workload", "clock", "internal/kafka/record", "internal/kafka/wire", "internal/data/xslices", "internal/text/phrase"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it shows a run and adds lines to its plan; its host drives it"},
	{Of: []string{"sim/report/timeline"}, May: []string{"sim/cluster/run", "checks/wiretap", "sim/report/recording", "sim/report/explain", "sim/cluster/plan", "engine", "engine/kafka/view", "client/workload", "checks", "checks/history", "clock", "sim/page", "internal/data/xslices"}, Why: "it makes the data of a page from a recording, and knows nothing of who opens it"},
	{Of: []string{"sim/service/overview"}, May: []string{"sim/report", "sim/report/timeline", "sim/service", "sim/service/baseline", "sim/service/promise", "sim/service/coverage", "internal/text/escape", "sim/page", "internal/text/phrase", "internal/data/xslices"}, Why: "trials and Go tests share their page, so it knows neither"},
	{Of: []string{"tools/site"}, May: []string{"sim/page"}, Why: "it writes files, and the Go command builds the simulator"},
	{Of: []string{"tools/site/worker"}, May: []string{"sim/lessons/play", "sim/lessons/stories", "clock"}, Why: "a host of the session, as simrun play is"},
	{Of: []string{"sim/strimzi"}, May: []string{"sim/report", "internal/text/amount", "internal/file/kubeyaml", "internal/text/spell", "internal/file/textfile", "sim/cluster/run", "sim/cluster/plan", "faults", "engine", "engine/kafka/...", "client/workload", "clock", "internal/kafka/wire", "internal/data/xslices", "internal/text/phrase"}, Third: []string{"go.yaml.in/yaml/v3", "github.com/twmb/franz-go/pkg"},
		Why: "a description of a cluster becomes plans; running them is others' work"},
	{Of: []string{"sim/testkit/servetest"}, May: []string{"engine/kafka"}, Third: []string{"github.com/twmb/franz-go", "go.uber.org/goleak"}, Why: "it uses a cluster that the test has started"},
	{Of: []string{"sim/testkit/tlstest"}, Why: "it makes certificates and knows nothing of their use"},
	{Of: []string{"host/internal/tlsconf"}, May: []string{"internal/file/textfile"}, Third: []string{"github.com/pavlo-v-chernykh/keystore-go", "software.sslmate.com/src/go-pkcs12", "github.com/youmark/pkcs8"}, Why: "it knows certificates and configs, neither brokers nor their host"},
	{Of: []string{"sim/testkit/oauthtest"}, Third: []string{"github.com/go-jose/go-jose"}, Why: "it issues tokens and knows nothing of their use"},
	{Of: []string{"host/internal/oauth"}, May: []string{"engine/kafka/sasl", "host/internal/tlsconf", "internal/file/textfile"}, Third: []string{"github.com/go-jose/go-jose"},
		Why: "it knows tokens and identity providers, neither brokers nor their host"},
	{Of: []string{"host/kafkaenv"}, May: []string{"engine/kafka/control/configs", "engine/kafka/sasl", "host/clientfile", "host/configfile", "internal/file/textfile", "internal/data/xslices"}, Why: "it translates variables to configs, and starts nothing"},
	{Of: []string{"host/configfile"}, May: []string{"internal/file/textfile"}, Third: []string{"github.com/magiconair/properties"}, Why: "it reads files and variables, and knows no config of a broker"},
	{Of: []string{"host/clientfile"}, Why: "it formats text, and knows nothing of clusters"},
	{Of: []string{"host/internal/monitor"}, May: []string{"engine/kafka/...", "internal/kafka/record"}, Why: "it reads brokers, and knows neither HTTP nor faults"},
	{Of: []string{"cmd/simrun/internal/control"}, May: []string{"internal/file/input", "sim/page", "sim/climate", "host/serve", "engine/kafka/...", "clock"}, Third: []string{"github.com/gofrs/flock", "github.com/prometheus"}, Why: "it reads a running cluster, which needs no Prometheus without it"},
	{Of: []string{"host/serve"}, May: []string{"internal/kafka/record", "internal/file/atomicfile", "internal/mutant", "host/clientfile", "host/configfile", "host/internal/oauth", "host/internal/monitor", "internal/file/textfile", "host", "host/internal/tlsconf", "net/tcpnet", "engine", "engine/kafka/...", "clock", "faults", "internal/text/spell", "internal/kafka/wire"}, Third: []string{"github.com/gofrs/flock", "github.com/twmb/franz-go/pkg", "golang.org/x/sys/unix"},
		Why: "the one place where Kafka meets the real host"},
	{Of: []string{"host/clients"}, May: []string{"client/ask", "internal/file/textfile", "host", "host/internal/tlsconf", "host/configfile", "internal/kafka/wire", "client", "client/workload", "checks/history", "engine", "engine/kafka/sasl", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it talks to any broker by wire; of the engine it uses only the parser of JAAS"},
	{Of: []string{"cmd/simrun/internal/check"}, May: []string{"internal/file/atomicfile", "client/ask", "internal/file/textfile", "internal/file/input", "host/clients", "client", "client/workload", "checks", "checks/history", "checks/all", "clock", "sim/report", "sim/report/timeline", "internal/cli", "internal/text/phrase", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it knows a cluster only by its responses"},
	{Of: []string{"cmd/simrun/internal/bench"}, May: []string{"internal/cli", "client/ask", "internal/file/input", "host/clients", "client", "checks/history", "clock", "engine", "internal/text/amount", "internal/machine/freeport", "sim/kafkadist", "internal/text/phrase", "internal/kafka/record", "internal/file/textfile"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg", "github.com/HdrHistogram", "golang.org/x/sys/unix"}, Why: "every broker is another process, Trial's own too"},
	{Of: []string{"sim/brokers/firstrun"}, May: []string{"internal/file/atomicfile", "sim", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/world", "checks", "client", "clock", "engine", "client/ask", "internal/text/escape", "internal/text/phrase", "internal/kafka/record", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "it asks processes and programs in Go alike, and does not know how they run"},
	{Of: []string{"sim/brokers/inprocess"}, May: []string{"sim", "sim/brokers/internal/observe", "sim/cluster/plan", "sim/cluster/world", "disk/simdisk", "engine", "engine/kafka", "engine/kafka/view", "engine/kafka/control/image"},
		Why: "it runs state machines, and no process"},
	{Of: []string{"sim/service/goprogram"}, May: []string{"sim/detruntime", "sim/service/blame", "sim/service/gobuild", "sim/service/gocode", "sim/linux", "sim/service/promise", "sim/linux/exits", "internal/data/xslices"}, Why: "Go tests link it, so it has only the builds and the blame of a trial"},
	{Of: []string{"sim/service/enginefile"}, May: []string{"sim/brokers", "sim/cluster/plan", "sim/service/spec"}, Why: "it only gives sim/brokers the parser of trial.yaml"},
	{Of: []string{"sim/simtest/realbroker"}, May: []string{"sim/service/enginefile", "sim/brokers", "sim/cluster/plan"}, Why: "it keeps sim/brokers out of the tests that do not use it"},
	{Of: []string{"sim/brokers/internal/observe"}, May: []string{"clock", "sim/cluster/plan", "checks", "checks/bytes", "client", "engine", "engine/kafka/view", "engine/kafka/control/image", "internal/kafka/wire", "checks/wiretap", "internal/data/xslices"},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg", "github.com/twmb/franz-go/pkg/kbin"}, Why: "it reads frames and disks, and knows no process"},
	{Of: []string{"sim/linux/clientlink"}, May: []string{"sim", "sim/cluster/run", "sim/cluster/world", "engine", "faults", "sim/linux/supervisor", "checks/wiretap"},
		Third: []string{"golang.org/x/net/http2/hpack"}, Why: "one layer of links for functions, programs and other brokers: it does not know how they run"},
	{Of: []string{"sim/brokers"}, May: []string{"internal/file/yamlfile", "internal/file/atomicfile", "sim/brokers/firstrun", "sim/linux", "faults", "checks/wiretap", "disk/simdisk", "sim/linux/clientlink", "sim", "sim/brokers/internal/observe", "sim/cluster/...", "clock", "engine", "engine/kafka/view", "engine/kafka/control/image", "sim/kafkadist", "internal/text/phrase", "sim/linux/supervisor", "internal/file/textfile", "internal/kafka/wire", "internal/data/xslices"},
		Third: []string{"github.com/gofrs/flock", "github.com/twmb/franz-go/pkg/kmsg", "github.com/twmb/franz-go/pkg/kbin", "go.yaml.in/yaml/v3"}, Why: "processes as the brokers of a run: it chooses no fault and has no checker"},
	{Of: []string{"sim/linux"}, May: []string{"internal/text/secret", "internal/text/traceback", "internal/text/escape", "sim/cluster/plan", "internal/text/phrase", "sim/service/known", "sim/linux/exits", "sim/linux/jvmcode", "engine/kafka/sasl", "engine/kafka/view", "sim/linux/clientlink", "sim/linux/supervisor", "sim/internal/tlsend", "internal/kafka/wire", "checks/wiretap", "sim/cluster/run", "sim/cluster/world", "faults", "engine", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr", "github.com/twmb/franz-go/pkg/kmsg", "golang.org/x/sys"}, Why: "programs as guests of a run: it chooses no fault and checks nothing"},
	{Of: []string{"sim/linux/exits"}, May: []string{"internal/text/traceback", "sim/verdict", "internal/text/phrase", "internal/data/xslices"}, Why: "it judges exits and stops, and runs nothing"},
	{Of: []string{"sim/service/internal/covering"}, May: []string{"engine"}, Why: "it knows only numbers"},
	{Of: []string{"sim/service"}, May: []string{"sim/cluster/where", "sim/verdict", "sim/service/internal/covering", "internal/must", "internal/text/phrase", "internal/data/xslices", "sim/cluster/plan", "faults", "engine", "clock"}, Why: "it chooses faults for services, and runs nothing"},
	{Of: []string{"sim/service/known"}, May: []string{"sim/service", "checks/history", "checks/wiretap"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr", "github.com/twmb/franz-go/pkg/kmsg"}, Why: "it recognizes a problem only by frames"},
	{Of: []string{"sim/service/coverage"}, May: []string{"sim/service", "sim/verdict", "checks/wiretap", "internal/data/xslices", "sim/service/known", "sim/service/promise"}, Why: "trials and Go tests share it, so it knows neither"},
	{Of: []string{"sim/service/sequence"}, May: []string{"sim/service", "sim/linux/exits", "sim/service/promise", "sim/service/rounds", "sim/verdict", "internal/data/xslices"},
		Why: "simrun try and Go tests share it, so it knows neither"},
	{Of: []string{"sim/service/rounds"}, May: []string{"checks/history", "engine/kafka", "internal/text/phrase", "sim/verdict", "engine/kafka/ondemand", "sim/cluster/world", "sim/service/known", "sim/linux/exits", "sim", "engine", "sim/cluster/where", "engine/kafka/control/configs", "net/simnet", "checks/wiretap", "internal/data/xslices", "sim/service", "sim/service/promise", "sim/cluster/scenario", "sim/cluster/plan", "sim/cluster/run", "faults", "clock"},
		Third: []string{"github.com/twmb/franz-go/pkg/kerr", "github.com/twmb/franz-go/pkg/kmsg"}, Why: "programs and Go tests share it, so it does not know how services run"},
	{Of: []string{"sim/service/ledger"}, May: []string{"sim/service", "internal/data/intern", "internal/data/xslices", "internal/kafka/wire", "checks/wiretap", "sim/cluster/run", "checks", "checks/history", "client", "engine", "engine/kafka/view", "faults", "clock"},
		Third: []string{kerrPackage}, Why: "it has what happened, and no blame or wording"},
	{Of: []string{"sim/service/identity"}, May: []string{"sim/service/ledger", "sim/service", "internal/data/xslices", "checks/wiretap", "checks/history", "engine/kafka/view", "faults"},
		Why: "users store identities, so no cause and no sentence may change one"},
	{Of: []string{"sim/service/causes"}, May: []string{"sim/service/ledger", "sim/service", "internal/text/phrase", "internal/data/xslices", "internal/kafka/wire", "checks/wiretap", "sim/cluster/run", "checks", "checks/history", "engine/kafka/view", "faults"},
		Third: []string{kerrPackage, "github.com/twmb/franz-go/pkg/kmsg"}, Why: "a cause is a code with events of the ledger, and has no words"},
	{Of: []string{"sim/service/text"}, May: []string{"sim/service/ledger", "sim/service/causes", "sim/service", "internal/text/phrase", "internal/data/xslices", "internal/kafka/wire", "checks/wiretap", "sim/report/recording", "sim/cluster/plan", "faults", "clock"},
		Why: "it words the events of a proof"},
	{Of: []string{"sim/service/promise"}, May: []string{"sim/service/baseline", "sim/service", "internal/text/phrase", "internal/data/xslices", "internal/kafka/wire", "checks/wiretap", "sim/cluster/plan", "sim/cluster/run", "sim/report/...", "checks", "checks/history", "client", "engine", "engine/kafka/view", "faults", "clock"},
		Third: []string{kerrPackage, "github.com/twmb/franz-go/pkg/kmsg"}, Why: "it reads what happened, and does not know how services run"},
	{Of: []string{"sim/service/project"}, May: []string{"internal/file/yamlfile", "host/kafkaenv", "sim/strimzi", "sim/cluster/plan", "clock", "host/serve", "engine/kafka/control/configs", "internal/text/phrase", "internal/file/textfile", "internal/data/xslices"},
		Third: []string{"go.yaml.in/yaml/v3", "github.com/compose-spec/compose-go/v2", "github.com/sirupsen/logrus", "github.com/spf13/pflag", "mvdan.cc/sh/v3"}, Why: "it reads a project, and does not know how services run"},
	{Of: []string{"sim/service/spec"}, May: []string{"internal/text/secret", "sim/linux/httpcodec", "internal/file/yamlfile", "sim/verdict", "sim/service/digest", "sim/service/gobuild", "sim/service/gocode", "checks/wiretap", "net/simnet", "sim/service/formats", "sim/service/formula", "internal/file/input", "sim/service/oci", "sim/service/project", "sim/service/compare", "clock", "faults", "internal/text/escape", "sim/kafkadist", "internal/file/kubeyaml", "internal/text/spell", "sim/linux/supervisor", "internal/file/textfile", "internal/kafka/wire", "sim/cluster/...", "sim/brokers", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Third: []string{"go.yaml.in/yaml/v3", "github.com/compose-spec/compose-go/v2", "golang.org/x/net/http/httpguts", "mvdan.cc/sh/v3/syntax"}, Why: "it describes a trial, and runs nothing"},
	{Of: []string{"sim/service/blame"}, May: []string{"checks/wiretap", "internal/data/xslices", "sim/linux", "sim/service/promise"}, Why: "it reads the events of a run that has ended"},
	{Of: []string{"sim/service/search"}, May: []string{"sim/report", "sim/cluster/where", "clock", "faults", "internal/file/atomicfile", "sim/verdict", "internal/text/phrase", "internal/file/textfile", "internal/data/xslices", "sim/service/..."}, Why: "it knows runs only through its executor"},
	{Of: []string{"sim/service/baseline"}, May: []string{"engine/kafka/weakness", "internal/file/yamlfile", "faults", "sim/verdict", "internal/text/phrase", "internal/file/atomicfile", "internal/file/input", "internal/file/textfile", "internal/data/xslices", "sim/linux/exits", "sim/service/known", "sim/service/identity", "sim/service/ledger", "sim/service"},
		Third: []string{"go.yaml.in/yaml/v3"}, Why: "it matches identities, and must not see an explanation"},
	{Of: []string{"try/internal/shard"}, May: []string{"sim/verdict", "internal/file/atomicfile", "try/internal/report", "internal/text/phrase", "internal/data/xslices", "sim/service/..."}, Why: "it only merges reports"},
	{Of: []string{"try/internal/ruling"}, May: []string{"sim/report/timeline", "sim/verdict", "checks/wiretap", "sim/service/blame", "sim/service/spec", "internal/data/xslices", "sim/linux/supervisor", "sim/service/..."}, Why: "it has only values"},
	{Of: []string{"try/internal/checker"}, May: []string{"sim/verdict", "checks", "sim/cluster/run", "sim/service/formula", "sim/service/compare", "sim/service/spec", "try/internal/ruling", "internal/text/phrase", "internal/data/xslices", "sim/service/..."},
		Why: "it judges observations, and reaches no world and no program"},
	{Of: []string{"try/internal/world"}, May: []string{"sim/verdict", "internal/file/input", "checks/wiretap", "try/internal/checker", "try/internal/ruling", "sim/service/blame", "sim/service/project", "sim/service/formats", "sim/service/spec", "try/internal/stores", "checks", "clock", "engine", "engine/kafka", "faults", "sim/linux/supervisor", "sim", "sim/cluster/...", "sim/report/...", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "it runs machines, and knows neither the load nor its effects"},
	{Of: []string{"try/internal/load"}, May: []string{"sim/verdict", "internal/kafka/record", "checks/wiretap", "sim/cluster/run", "try/internal/checker", "try/internal/ruling", "try/internal/exchange", "sim/service/spec", "try/internal/stores", "try/internal/world", "client", "clock", "faults", "sim/linux/supervisor", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Why: "it sends, and checks no promise"},
	{Of: []string{"try/internal/effect"}, May: []string{"sim/verdict", "internal/kafka/wire", "try/internal/checker", "try/internal/ruling", "sim/service/formula", "try/internal/load", "sim/service/spec", "try/internal/world", "clock", "faults", "checks/wiretap", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Third: []string{"github.com/klauspost/compress/zstd", "google.golang.org/protobuf/encoding/protowire"}, Why: "it knows one run"},
	{Of: []string{"try/internal/operations"}, May: []string{"clock", "engine", "internal/file/input", "internal/data/linsearch", "internal/text/phrase", "sim/linux", "sim/report/timeline", "sim/service/...", "sim/verdict", "internal/data/xslices", "sim/linear", "try/internal/ruling", "try/internal/world"},
		Why: "it checks the lines that clients print, and knows no workload"},
	{Of: []string{"try/internal/result"}, May: []string{"sim/verdict", "try/internal/checker", "try/internal/ruling", "try/internal/effect", "sim/service/formula", "try/internal/load", "sim/service/compare", "sim/service/spec", "try/internal/stores", "try/internal/world", "clock", "faults", "checks/wiretap", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Why: "it asks for other runs, and starts none"},
	{Of: []string{"try/internal/look"}, May: []string{"internal/text/secret", "try/internal/ruling", "internal/file/input", "sim/service/spec", "try/internal/stacks", "try/internal/world", "clock", "internal/text/escape", "sim/linux/supervisor", "sim/cluster/run", "sim/report/...", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Why: "it gets a world at a moment"},
	{Of: []string{"try/internal/debugger"}, May: []string{"internal/file/input", "sim/linux/supervisor", "sim/linux", "sim/service/promise"},
		Why: "it knows one machine and the protocols of debuggers, and no verdict"},
	{Of: []string{"try/internal/report"}, May: []string{"try/internal/outdir", "internal/text/secret", "internal/cli", "internal/file/yamlfile", "sim/verdict", "sim/service/digest", "sim/service/baseline", "try/internal/ruling", "sim/service/blame", "try/internal/debugger", "internal/file/textfile", "try/internal/effect", "internal/file/input", "try/internal/load", "try/internal/look", "try/internal/result/...", "sim/service/spec", "try/internal/world", "clock", "engine/kafka/control/configs", "internal/text/escape", "sim/page", "sim/linux/supervisor", "sim/cluster/...", "sim/report/...", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Third: []string{"github.com/gofrs/flock"}, Why: "it reads runs that have ended"},
	{Of: []string{"try/internal/runner"}, May: []string{"sim/verdict", "sim/service/digest", "internal/file/atomicfile", "checks/wiretap", "sim/service/baseline", "internal/file/textfile", "try/internal/ruling", "try/internal/debugger", "try/internal/effect", "internal/file/input", "try/internal/load", "try/internal/look", "try/internal/operations", "try/internal/report", "try/internal/result", "sim/service/spec", "try/internal/world", "clock", "faults", "sim/kafkadist", "sim/linux/supervisor", "internal/kafka/wire", "sim/cluster/...", "sim/report/...", "internal/text/phrase", "internal/data/xslices", "sim/linux", "sim/service/promise", "sim/service/..."},
		Why: "it chooses the runs; others describe, play and report them"},
	{Of: []string{"examples/programs/...", "examples/mistakes/..."}, May: []string{"examples/mistakes/internal/kit"}, Third: []string{"github.com/twmb/franz-go/pkg/kgo"}, Why: "a service on trial knows nothing of Trial"},
	{Of: []string{"sim/bubble"}, May: []string{"internal/text/secret", "internal/text/traceback", "sim/service/goprogram", "sim/linux/exits", "sim/linux/clientlink", "sim/internal/tlsend", "sim/linux", "internal/data/reuse", "internal/text/phrase", "internal/text/escape", "checks/wiretap", "sim/cluster/plan", "sim/cluster/run", "sim/cluster/world", "sim/cluster", "engine", "clock", "sim/internal/process"}, Why: "a user's client in the simulator: a driver at the real edge, with goroutines, locks and the bubble's clock; the client itself is the user's"},
	{Of: []string{"sim/bubble/acked"}, Third: []string{"github.com/twmb/franz-go/pkg"}, Why: "a hook of one client, which knows nothing of where it runs"},
	{Of: []string{"sim/bubble/kfake"}, May: []string{"internal/text/traceback", "sim/bubble", "sim/cluster/plan", "sim/cluster/run", "host/serve", "clock", "internal/kafka/wire"}, Third: []string{"github.com/twmb/franz-go/pkg"},
		Why: "the API of another package for both kinds of brokers, which know nothing of it"},
	{Of: []string{"sim/internal/property"}, May: []string{"sim/service", "faults"}, Why: "both gen and simtest import it"},
	{Of: []string{"sim/internal/memory"}, May: []string{"sim/internal/process"}, Why: "it knows the runtime and nothing of Kafka"},
	{Of: []string{"sim/internal/coroutine"}, May: []string{"internal/text/traceback"}, Why: "it knows goroutines and no simulation"},
	{Of: []string{"sim/internal/usercode"}, May: []string{"sim/service/baseline", "internal/text/traceback", "internal/data/xslices", "sim/internal/gotest", "sim/internal/memory"}, Why: "it reads stacks and source, and knows no run"},
	{Of: []string{"sim/internal/sharedmem"}, May: []string{"sim/internal/process", "sim/service/promise", "internal/data/xslices", "sim/internal/memory", "sim/internal/usercode"}, Why: "it examines one run, and starts none"},
	{Of: []string{"sim/internal/aiming"}, May: []string{"clock", "engine", "faults", "sim/service", "checks/wiretap", "internal/data/xslices", "sim/cluster/run", "sim/internal/testconfig"}, Why: "it proposes faults, and starts no run"},
	{Of: []string{"sim/internal/faultphase"}, May: []string{"checks/history", "clock", "engine", "faults", "sim/service", "sim/service/promise", "internal/data/xslices", "sim/cluster/...", "sim/internal/testconfig"}, Why: "it schedules faults, and checks nothing"},
	{Of: []string{"sim/internal/fakedb"}, May: []string{"faults", "sim/service/promise", "checks/wiretap", "internal/data/xslices", "sim/cluster/run"}, Why: "it stores keys, and takes no time"},
	{Of: []string{"sim/internal/sendorder"}, May: []string{"checks/history", "sim/service/promise", "internal/kafka/wire", "checks/wiretap", "sim/cluster/scripted"}, Why: "it compares sends with a log, and runs nothing"},
	{Of: []string{"sim/internal/virtualtime"}, May: []string{"sim/internal/process", "sim/verdict", "internal/data/xslices", "sim", "sim/internal/memory", "sim/internal/testrun", "sim/internal/usercode"}, Why: "it knows package time, and no cluster"},
	{Of: []string{"sim/internal/testconfig"}, May: []string{"clock", "engine/kafka/control/configs", "faults", "sim/brokers/inprocess", "sim/service", "sim/service/rounds", "internal/data/xslices", "sim/climate", "sim/cluster/..."},
		Third: []string{"github.com/twmb/franz-go/pkg/kmsg"}, Why: "it makes plans, and runs none"},
	{Of: []string{"sim/internal/testrun"}, May: withFeatures("checks", "clock", "faults", "internal/text/escape", "internal/text/phrase", "internal/file/textfile", "sim/verdict", "internal/data/xslices", "sim/cluster/...",
		"sim/internal/aiming", "sim/internal/gotest", "sim/internal/property", "sim/internal/sharedmem", "sim/internal/testconfig", "sim/internal/usercode"), Why: "it has the data of a run, and knows neither who makes it nor who reads it"},
	{Of: []string{"sim/internal/child"}, May: []string{"clock", "internal/file/atomicfile", "sim/detruntime", "internal/text/escape", "internal/machine/lessgc", "sim/internal/process", "sim/service/goprogram", "internal/machine/testcache", "internal/text/traceback", "internal/data/xslices", "sim/cluster/run",
		"sim/internal/gotest", "sim/internal/memory", "sim/internal/testrun", "sim/internal/usercode"}, Why: "it carries attempts and outcomes between processes, and judges none"},
	{Of: []string{"sim/internal/driver"}, May: withFeatures("checks", "clock", "engine", "faults", "internal/file/atomicfile", "internal/text/escape", "internal/machine/lessgc", "internal/text/phrase", "internal/machine/testcache", "sim/verdict", "internal/data/xslices", "sim/cluster/...", "sim/internal/..."),
		Why: "it knows a run only by its attempt and its outcome"},
	{Of: []string{"sim/simtest/gen"}, May: []string{"sim/internal/gotest", "sim/internal/property", "sim/internal/process", "sim/simtest/...", "sim/service", "sim/cluster/run", "sim/cluster", "sim/cluster/plan", "faults", "client", "client/workload", "clock"}, Third: []string{"pgregory.net/rapid"},
		Why: "it draws; package simtest runs, and does not know rapid"},
	{Of: []string{"cmd/simrun/internal/..."}, May: withFeatures("sim/verdict", "internal/text/phrase", "internal/file/atomicfile", "cmd/simrun/internal/planfile", "internal/file/input", "internal/machine/parallel", "sim/...", "host/...", "checks", "clock", "engine/...", "sim/page", "internal/file/textfile", "cmd/simrun/internal/explore", "host/clientfile", "internal/text/escape", "internal/data/xslices"),
		Third: []string{"software.sslmate.com/src/go-pkcs12"}, Why: "the work of the commands, without their flags"},
	{Of: []string{"try"}, May: []string{"internal/file/atomicfile", "internal/machine/testcache", "sim/service/gobuild", "internal/text/escape", "cmd/simrun"}, Why: "it starts simrun as a program, so the tests of users compile quickly"},
	{Of: []string{"try/command"}, May: withFeatures("internal/text/secret", "sim/verdict", "internal/file/atomicfile", "try/internal/...", "sim/...", "clock", "faults", "internal/cli", "internal/text/escape", "internal/file/input", "internal/machine/lessgc", "internal/machine/parallel", "internal/text/phrase", "internal/file/textfile", "internal/data/xslices"),
		Third: []string{"github.com/spf13", "golang.org/x/sys", "golang.org/x/term"}, Why: "it reads flags and prints"},
	{Of: []string{"cmd/simtest"}, May: []string{"sim/detruntime", "internal/text/escape"}, Why: "it must compile quickly"},
	{Of: []string{"seeds/..."}, May: []string{"seeds/expect", "checks", "sim/cluster/plan", "sim/cluster/run", "internal/data/xslices"}, Why: "a stored plan needs only a run and its result"},
	{Of: []string{"cmd/...", "examples/...", "sim/simtest"}, May: withFeatures("internal/file/atomicfile", "internal/data/intern", "sim/internal/gotest", "internal/machine/testcache", "sim/verdict", "cmd/simrun/internal/...", "try/command", "internal/cli", "internal/file/input", "host/kafkaenv", "internal/machine/parallel", "sim/...", "sim", "host", "host/...", "faults", "clock", "checks/...", "checks", "client/...", "engine/...", "engine", "internal/text/amount", "sim/detruntime", "internal/text/escape", "internal/machine/lessgc", "internal/mutant", "sim/page", "sim/testkit/pagetest", "internal/text/phrase", "sim/internal/process", "internal/data/reuse", "internal/text/spell", "internal/file/textfile", "internal/kafka/wire", "checks/wiretap", "host/configfile", "internal/data/xslices", "internal/text/traceback"),
		Third: []string{"github.com/spf13", "github.com/prometheus", "github.com/schollz/progressbar", "golang.org/x/sys", "golang.org/x/term", "github.com/twmb/franz-go/pkg/kmsg", "pgregory.net/rapid"}, Why: "faces use the whole"},
}

// Whoever may import promise may also import the packages from which it assembles a failure.
const promisePackage = "sim/service/promise"

var partsOfPromise = []string{"sim/service/ledger", "sim/service/identity", "sim/service/causes", "sim/service/text"}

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
