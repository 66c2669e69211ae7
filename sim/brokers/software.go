//go:build linux && (amd64 || arm64)

package brokers

import (
	"fmt"
	"io"
	"slices"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/world"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// software is a description that is ready to run.
type software struct {
	*Description
	archive string  // the path of the archive of a JVM's classes; "" without one
	written *[]byte // if not nil, the run makes that archive
}

func (s *software) role(v Values) *Role {
	if v.ZooKeeper && !v.Broker {
		return s.ZooKeeper
	}
	return s.Node
}

func (s *software) values(p *plan.Plan, id int32) Values {
	v := ValuesOf(p, id)
	if s.data != "" {
		v.Data, v.Volumes[0] = s.data, s.data
	}
	switch v.version = s.version; {
	case s.java == nil:
	case s.written != nil && id == 1:
		v.Java = s.java.command(v.Config, "-XX:ArchiveClassesAtExit="+newArchive)
	case s.archive != "":
		v.Java = s.java.command(v.Config, "-XX:SharedArchiveFile="+scenario.ShellWord(s.archive))
	default:
		v.Java = s.java.command(v.Config, "")
	}
	return v
}

// environment returns the variables of a node without any of its own. Descriptions need the user's PATH to find their programs.
func (s *software) environment() []string {
	if s.java == nil {
		return linux.PlainVariables("")
	}
	return linux.PlainVariables("/usr/bin:/bin")
}

// command returns a command of a role, with further variables.
func (s *software) command(r *Role, host string, args, env []string) supervisor.Command {
	switch {
	case r.image != nil:
		return supervisor.Command{Args: args, Env: linux.Variables(slices.Concat([]string{"HOSTNAME=" + host}, r.image.Env, env), true), Dir: r.image.Dir}
	case env != nil:
		return supervisor.Command{Args: args, Env: linux.Variables(append(s.environment(), env...), false), Dir: s.dir}
	}
	return supervisor.Command{Args: args, Env: s.environment(), Dir: s.dir}
}

// An archive of classes (AppCDS) halves the start of a JVM. A run of its own makes it, so it is the same each time.
const (
	newArchive    = "/tmp/classes.jsa"
	archivesSince = 13 // the first JDK that writes one at its end
)

// collect takes the archive from a machine whose process has ended.
func (s *software) collect(m *supervisor.Machine) {
	if s.written != nil && *s.written == nil {
		*s.written = m.ReadFile(newArchive)
	}
}

// Attach implements world.Driver. Only makeArchive uses it, to run a broker before the class archive exists.
func (s *software) Attach(w *world.Cluster) (world.Brokers, error) {
	return attach(w, s, s, branching{})
}

func prepare(d *Description, progress io.Writer) (s *software, err error) {
	s = &software{Description: d}
	if d.java == nil || d.java.jdk.Major < archivesSince {
		return s, nil
	}
	s.archive, err = cached("classes", d.java.identity()+d.archiveKind(), func() ([]byte, error) {
		fmt.Fprintf(progress, "starting %s once, to make an archive of its classes\n", d.releaseName())
		return makeArchive(d)
	})
	return s, err
}

// warmUp is the plan that loads the classes of a broker.
const warmUp = `plan 2
for 30s
brokers 2
txn 2
elr true
net latency=0.0005s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=0.001s bytes.per.ms=1000000
node n2 roles=broker
set group.initial.rebalance.delay.ms=0
set offsets.topic.num.partitions=2
set offsets.topic.replication.factor=2
set transaction.state.log.num.partitions=2
set transaction.state.log.replication.factor=2
topic t partitions=2 replicas=2
topic u partitions=2 replicas=2
client c1 producer topics=2 partitions=2 rate=5
client c2 lister topics=2 partitions=2
client c3 worker topics=2 partitions=2 promise=2 output=1 group=1 txn.id=1
faults
`

// ensembleWarmUp is warmUp for ZooKeeper alone. n1 first follows, and then leads because it has more transactions than n2.
const ensembleWarmUp = `plan 2
engine zookeeper:any
for 30s
brokers 3
net latency=0.0005s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=0.001s bytes.per.ms=1000000
client c1 znodes every.ms=100
faults
  0.01s kill n2 for 3s
  3s kill n3 for 20s
`

// releaseName returns the name of the engine for the same release from Maven.
func (d *Description) releaseName() string {
	if d.isEnsemble() {
		return plan.EnsemblePrefix + d.version.String()
	}
	return "kafka:" + d.version.String()
}

// archiveKind tells apart the archives that are made from the same jars.
func (d *Description) archiveKind() string {
	if d.isEnsemble() {
		return "ensemble"
	}
	return string(d.Metadata)
}

func makeArchive(d *Description) (archive []byte, err error) {
	text := warmUp
	if d.isEnsemble() {
		text = ensembleWarmUp
	}
	p, err := plan.ParsePlan(text)
	if err != nil {
		return nil, err
	}
	p.SetEngine(&plan.Engine{Name: d.releaseName(), Release: [2]int(d.version[:2]), Metadata: d.Metadata, KafkaLogs: true, ZooKeepers: 1,
		Driver: &software{Description: d, written: &archive}})
	p.FitEngine()
	stage := run.Open(p, run.RunOptions{})
	defer stage.Abandon()
	if err := stage.RunFor(6 * clock.Second); err != nil {
		return nil, err
	}
	if err := stage.Stop("n1"); err != nil {
		return nil, err
	}
	err = stage.Await("the end of the broker", clock.Minute, func() bool { return !stage.Up("n1") })
	return archive, err // a JVM ignores an empty archive
}
