//go:build linux && (amd64 || arm64)

package brokers

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/sim"
	"trial/sim/brokers/nodelog"
	"trial/sim/cluster/world"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// formatVolumes gives a node of Apache Kafka the files of its first format, from the cache. They are durable, as those of a
// cluster that was set up some time ago. Other engines, and nodes with new disks, format during the run.
func (s *software) formatVolumes(w *world.Cluster, id int32) error {
	if s.java == nil || w.Plan.UsesZooKeeper() {
		return nil
	}
	v := (&software{Description: s.Description}).values(w.Plan, id)
	v.Rack = ""
	l, err := s.Node.Render(v)
	if err != nil {
		return err
	}
	path, err := cached("format", fmt.Sprintf("%s %s %s", s.java.identity(), strings.Replace(l.Format[2], v.Java, "", 1), l.Files), func() ([]byte, error) { return s.format(v, l) })
	if err != nil {
		return err
	}
	var volumes []map[string][]byte
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &volumes) != nil || len(volumes) != len(v.Volumes) {
		return fmt.Errorf("%s is damaged; remove it", path)
	}
	for i, files := range volumes {
		for _, name := range slices.Sorted(maps.Keys(files)) {
			w.Volume(engine.NodeID(id), engine.VolumeID(i)).WriteFile(name, files[name])
		}
	}
	return nil
}

// format runs the command in virtual time, so that its random ids are the same each time. It returns the files of the volumes.
func (s *software) format(v Values, l Launch) ([]byte, error) {
	sup, err := supervisor.New(supervisor.Config{Seed: uint64(v.ID), Epoch: time.UnixMilli(sim.DefaultEpochMs), Patience: patience})
	if err != nil {
		return nil, err
	}
	defer sup.Close()
	go sup.Watch()
	m := sup.NewMachine(supervisor.MachineConfig{Name: "format", IP: linux.IPOf(engine.NodeID(v.ID)), Net: offline{}, Hosts: hosts(v), Files: l.Files})
	var log nodelog.Output
	var status *supervisor.Status
	_, err = m.Start(supervisor.Command{Args: l.Format, Env: s.environment(), Dir: s.dir,
		Output: func(_ int, line string) { log.Add(clock.Instant(sup.Now()), world.Printed, line) }, Exited: func(s supervisor.Status) { status = &s }})
	for err == nil && status == nil && sup.Now() < time.Minute {
		sup.AdvanceTo(sup.Next())
		err = sup.Step()
	}
	if err != nil || status == nil || !status.OK() {
		return nil, errors.Join(err, fmt.Errorf("%s cannot be formatted: %s", v.Host, log.Cause()))
	}
	var volumes []map[string][]byte
	for _, path := range v.Volumes {
		volumes = append(volumes, m.ReadDir(path))
	}
	return json.Marshal(volumes)
}

// offline is a supervisor.Network without routes.
type offline struct{}

func (offline) Dial(_, _ netip.AddrPort, _ supervisor.Peer) supervisor.Conn { return nil }

func (offline) Listen(uint16, func(supervisor.Conn, netip.AddrPort) supervisor.Peer) {}

// hosts returns the lines of /etc/hosts.
func hosts(v Values) func() string {
	var b strings.Builder
	for _, p := range v.Nodes {
		fmt.Fprintln(&b, linux.IPOf(engine.NodeID(p.ID)), p.Host)
	}
	return b.String
}
