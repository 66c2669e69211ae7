package serve

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"trial/engine/kafka/control/quorum"
)

// metadataLog is the name of the metadata log's folder in a log directory.
const metadataLog = quorum.TopicName + "-0"

// useLogDirs takes directories that are themselves log directories, as in log.dirs of Kafka's
// nodes. Each belongs to the node in its meta.properties. A directory without this file, such as
// one on a new disk, is accepted if there is only one node, and belongs to it. The metadata log
// stays in the directory where it is found.
func (d *data) useLogDirs(dirs []string, meta string, brokers int) error {
	if meta != "" && !slices.Contains(dirs, meta) {
		dirs = append(dirs, meta)
	}
	var fresh []string
	for _, dir := range dirs {
		props, err := readProperties(filepath.Join(dir, metaProperties))
		if err != nil {
			return err
		}
		if props == nil {
			fresh = append(fresh, dir)
			continue
		}
		id, err := strconv.ParseInt(props["node.id"], 10, 32)
		if err != nil {
			return fmt.Errorf("%s: node.id=%q in %s is not a number", dir, props["node.id"], metaProperties)
		}
		i, ok := slices.BinarySearchFunc(d.nodes, int32(id), func(n node, id int32) int { return cmp.Compare(n.id, id) })
		if !ok {
			d.nodes = slices.Insert(d.nodes, i, node{id: int32(id)})
		}
		d.nodes[i].add(dir)
	}
	if len(fresh) > 0 && len(d.nodes) > 1 {
		return fmt.Errorf("%s has no %s, so it is unknown to which of the %d nodes it belongs", fresh[0], metaProperties, len(d.nodes))
	}
	for _, dir := range fresh {
		d.nodes[0].add(dir)
	}
	if brokers != 0 && brokers != len(d.nodes) {
		return fmt.Errorf("the data directories belong to %d nodes, but the number of brokers is %d", len(d.nodes), brokers)
	}
	return nil
}

func (n *node) add(dir string) {
	if _, err := os.Stat(filepath.Join(dir, metadataLog)); err == nil {
		n.meta = dir
	}
	n.dirs = append(n.dirs, dir)
	n.parts++
}

// findVoters determines the voters of the metadata quorum. Other voters than before could lose
// committed metadata.
func (d *data) findVoters(cfg *Config) error {
	latest := int32(-1)
	for _, n := range d.nodes {
		for _, dir := range n.dirs {
			voters, epoch, err := recordedVoters(filepath.Join(dir, metadataLog))
			if err != nil {
				return err
			}
			if len(voters) > 0 && epoch > latest {
				d.voters, latest = voters, epoch
			}
		}
	}
	if len(cfg.Peers) > 0 || cfg.identity != nil {
		return nil // the other nodes run elsewhere
	}
	for _, id := range d.voters {
		if !slices.ContainsFunc(d.nodes, func(n node) bool { return n.id == id }) {
			if cfg.Brokers != 0 && int(id) <= d.found {
				return fmt.Errorf("the data directory has %d nodes, but %d brokers do not include node %d, a voter of the metadata quorum: serve %d brokers, or do not set their number", d.found, cfg.Brokers, id, d.found)
			}
			return fmt.Errorf("nodes %v are the voters of this cluster's metadata quorum, but the data of node %d is missing: serve all of them", d.voters, id)
		}
	}
	return nil
}

// recordedVoters reads the voters and their epoch from the quorum-state file of a metadata log or,
// since KIP-853, from the log itself. There are none if the node has never run.
func recordedVoters(dir string) (ids []int32, epoch int32, err error) {
	var state struct {
		LeaderEpoch   int32
		CurrentVoters []struct{ VoterID int32 }
	}
	path := filepath.Join(dir, "quorum-state")
	data, err := os.ReadFile(path)
	if err == nil {
		if err := json.Unmarshal(data, &state); err != nil {
			return nil, 0, fmt.Errorf("%s: %w", path, err)
		}
	} else if !os.IsNotExist(err) {
		return nil, 0, err
	}
	for _, v := range state.CurrentVoters {
		ids = append(ids, v.VoterID)
	}
	if len(ids) > 0 {
		return ids, state.LeaderEpoch, nil
	}
	err = eachMetadataFile(dir, func(log []byte) {
		if list := quorum.RecordedVoters(log); len(list) > 0 {
			ids = list
		}
	})
	return ids, state.LeaderEpoch, err
}

// eachMetadataFile passes the snapshots and segments of a metadata log to visit. The newer records come last.
func eachMetadataFile(dir string, visit func(log []byte)) error {
	entries, _ := os.ReadDir(dir) // a node that has never run has no log
	for _, suffix := range []string{".checkpoint", ".log"} {
		for _, e := range entries {
			if filepath.Ext(e.Name()) != suffix {
				continue
			}
			data, err := os.ReadFile(filepath.Join(dir, e.Name()))
			if err != nil {
				return err
			}
			visit(data)
		}
	}
	return nil
}
