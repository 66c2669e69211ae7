package brokers

import (
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"trial/internal/file/yamlfile"
	"trial/sim/brokers/firstrun"
	"trial/sim/cluster/plan"
	"trial/sim/kafkadist"
)

// Own is the name of Trial's own engine.
const Own = "trial"

// IsOther reports whether a value of --engine selects another engine than Trial's own, which is the default.
func IsOther(name string) bool { return name != "" && name != Own }

//go:embed kafka.yaml
var kafkaDescription string

// driver is the world.Driver of a loaded engine.
type driver struct {
	first, upgrade *Description // upgrade may be nil
	progress       io.Writer
	branching      branching
	file           string
}

// File returns the name of the engine without its options. For a described engine that is the path of its description.
func (d *driver) File() string { return d.file }

var (
	option      = regexp.MustCompile(`,(\w+)(?:=([^,]*))?$`)
	releaseName = regexp.MustCompile(`^(kafka|zookeeper):[\d.]+(,zookeeper(=\d)?|,fs=\w+|,upgrade=(kafka|zookeeper):[\d.]+)*$`)
)

// IsRelease reports whether an engine and its upgrade are both named by a version. Such a name is safe to take from
// an untrusted plan, because it cannot point to a local program.
func IsRelease(name string) bool { return releaseName.MatchString(name) }

// Load returns the engine with a name, or nil for Own. The name is kafka:VERSION, a folder with Apache Kafka, a file with a
// description, zookeeper:VERSION or zookeeper:FOLDER.
// The options ",zookeeper=N", ",fs=NAME" and ",upgrade=NAME" may follow. Slow first steps are reported to progress.
func Load(name string, progress io.Writer) (*plan.Engine, error) {
	return LoadWith(name, progress, nil)
}

// LoadWith is Load for a description that may have keys of trial.yaml. Commands and Go tests call it through sim/service/enginefile.
func LoadWith(name string, progress io.Writer, read MachineReader) (*plan.Engine, error) {
	if name == Own {
		return nil, nil
	}
	e := &plan.Engine{Name: name}
	for m := option.FindStringSubmatch(name); m != nil; m = option.FindStringSubmatch(name) {
		switch name = strings.TrimSuffix(name, m[0]); {
		case m[1] == "upgrade" && m[2] != "":
			e.Upgrade = m[2]
		case m[1] == "zookeeper" && (m[2] == "" || m[2] == "1"):
			e.ZooKeepers = 1
		case m[1] == "zookeeper" && m[2] == "3":
			e.ZooKeepers = 3
		case m[1] == "fs":
			fs, err := plan.ParseFileSystem(m[2])
			if err != nil {
				return nil, err
			}
			e.FileSystem = fs
		default:
			return nil, fmt.Errorf("%q is no option of an engine; there are zookeeper=1, zookeeper=3, fs=ext4, fs=unordered and upgrade=ENGINE", m[0][1:])
		}
	}
	if err := available(); err != nil {
		return nil, fmt.Errorf("other engines run only in virtual time: %w. simrun check tests a running cluster on any system", err)
	}
	first, err := describe(name, e.ZooKeepers > 0, progress, read)
	if err != nil {
		return nil, err
	}
	d := &driver{file: name, first: first, progress: progress}
	e.Release, e.Metadata, e.KafkaLogs, e.MaxBrokers, e.Driver = [2]int(first.version[:2]), first.Metadata, first.Logs == "kafka", first.Brokers, d
	e.Described, e.Durability, e.Port = first.java == nil, first.Durability, first.Node.port()
	if e.Metadata == plan.FromZooKeeper && !e.IsEnsemble() {
		e.ZooKeepers = max(e.ZooKeepers, 1)
	}
	if e.Upgrade == "" {
		return firstrun.AskWithLogs(e, DefaultLogs)
	}
	switch d.upgrade, err = describe(e.Upgrade, e.ZooKeepers > 0, progress, read); {
	case err != nil:
		return nil, fmt.Errorf("upgrade: %w", err)
	case d.upgrade.Metadata != first.Metadata || d.upgrade.Logs != first.Logs:
		return nil, fmt.Errorf("upgrade: %s and %s keep their metadata or their logs in different ways, so one cannot replace the other", name, e.Upgrade)
	case d.upgrade.Node.port() != e.Port:
		return nil, fmt.Errorf("upgrade: the nodes of %s and %s must have the same port", name, e.Upgrade)
	case d.upgrade.data != first.data:
		return nil, fmt.Errorf("upgrade: the images of %s and %s must have the same VOLUME", name, e.Upgrade)
	case !d.upgrade.version.AtLeast(e.Release[0], e.Release[1]):
		return nil, fmt.Errorf("upgrade: %s is older than %s; name the older one first", e.Upgrade, name)
	}
	return firstrun.AskWithLogs(e, DefaultLogs)
}

func describe(name string, zooKeeper bool, progress io.Writer, read MachineReader) (*Description, error) {
	if release, alone := strings.CutPrefix(name, plan.EnsemblePrefix); alone {
		if zooKeeper {
			return nil, fmt.Errorf("%s has no brokers, and --brokers sets the number of its servers; for Kafka with ZooKeeper, write kafka:3.9.0,zookeeper=3", name)
		}
		return describeEnsemble(release, progress)
	}
	if version, named := strings.CutPrefix(name, "kafka:"); named {
		if v, err := kafkadist.ParseVersion(version); err == nil && checkRelease(v, zooKeeper) != nil { // before the download
			return nil, checkRelease(v, zooKeeper)
		}
		release, err := kafkadist.Get(version, progress)
		if err != nil {
			return nil, err
		}
		return describeKafka(release, zooKeeper)
	}
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%q is no engine; write kafka:VERSION, a folder with Apache Kafka, a file with a description, or %s", name, Own)
	case info.IsDir():
		release, err := kafkadist.Open(name)
		if err != nil {
			return nil, err
		}
		return describeKafka(release, zooKeeper)
	case info.Size() > yamlfile.MostBytes || !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is no description of an engine, which is a small YAML file; unpack an archive and name its folder", name)
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(filepath.Dir(name))
	if err != nil {
		return nil, err
	}
	d, err := ParseDescription(string(text), dir)
	if err != nil {
		return nil, yamlfile.In(name, err)
	} else if zooKeeper && d.Metadata != plan.FromZooKeeper {
		return nil, fmt.Errorf("%s does not use ZooKeeper; it has metadata: %s", name, d.Metadata)
	}
	return d, d.readMachines(name, read)
}

func checkRelease(v kafkadist.Version, zooKeeper bool) error {
	switch {
	case !v.AtLeast(1, 0):
		return fmt.Errorf("release %v is too old for the simulated clients; choose 1.0 or later", v)
	case zooKeeper && v.AtLeast(4, 0):
		return fmt.Errorf("release %v cannot use ZooKeeper; the last one that can is 3.9", v)
	}
	return nil
}

func describeKafka(release *kafkadist.Release, zooKeeper bool) (*Description, error) {
	if err := checkRelease(release.Version, zooKeeper); err != nil {
		return nil, err
	}
	jdk, err := release.JDK()
	if err != nil {
		return nil, err
	}
	d, err := ParseDescription(kafkaDescription, "/")
	if err != nil {
		return nil, err
	}
	if d.version, d.java = release.Version, (&java{release: release, jdk: jdk}); zooKeeper || !d.version.AtLeast(3, 3) { // KRaft was a preview before
		d.Metadata = plan.FromZooKeeper
	}
	return d, nil
}
