package brokers

import (
	"io"

	"trial/sim/cluster/plan"
	"trial/sim/kafkadist"
)

// describeEnsemble describes a release of ZooKeeper without brokers. Its servers are those that Kafka gets.
func describeEnsemble(name string, progress io.Writer) (*Description, error) {
	release, err := kafkadist.GetZooKeeper(name, progress)
	if err != nil {
		return nil, err
	}
	jdk, err := kafkadist.ZooKeeperJDK()
	if err != nil {
		return nil, err
	}
	d, err := ParseDescription(kafkaDescription, "/")
	if err != nil {
		return nil, err
	}
	d.Node, d.Metadata, d.Logs = nil, plan.FromZooKeeper, "own"
	d.version, d.java = release.Version, &java{release: release, jdk: jdk}
	return d, nil
}

// isEnsemble reports whether the engine is ZooKeeper alone.
func (d *Description) isEnsemble() bool { return d.Node == nil }
