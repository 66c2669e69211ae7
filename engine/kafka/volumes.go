package kafka

import (
	"fmt"
	"slices"
	"strings"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// volume is one log directory (JBOD).
type volume struct {
	id           engine.VolumeID
	name         string // its path, as in log.dirs
	owner        metaProperties
	dir          image.UUID // its id, zero until it is known
	metadataOnly bool       // it is only metadata.log.dir, not one of log.dirs
	offline      bool       // remains true until the end of the incarnation
	clean        int64      // broker epoch in the clean-shutdown marker, -1 without one
	hasMarker    bool       // until removeCleanMarkers
	rewrite      bool       // its logs may contain data that the disk does not have, see rewriteFile
	found        []foundDir

	checkpoints checkpoints
}

// nowhere is the volume of a replica whose directory cannot be seen, because a
// volume is offline, or cannot be created.
const nowhere engine.VolumeID = -1

// Directories returns the path of each volume of a node, or the error with which the node refuses to start.
func (c Config) Directories(volumes int) ([]string, error) {
	names, meta := slices.Clone(c.LogDirs), strings.TrimSpace(c.Settings[metadataLogDir])
	for i := 0; len(c.LogDirs) == 0 && i < volumes; i++ {
		names = append(names, fmt.Sprintf("/volume-%d", i))
	}
	of := "log.dirs"
	if meta != "" && !slices.Contains(names, meta) {
		names, of = append(names, meta), of+" and "+metadataLogDir
	}
	if volumes == 0 || len(names) != volumes {
		return nil, fmt.Errorf("the node has %d volumes for the log directories %q of %s: a broker needs one for each, and at least one", volumes, names, of)
	}
	return names, nil
}

const metadataLogDir = "metadata.log.dir"

// nameVolumes sets the paths of the volumes and finds the volume of the metadata
// log: metadata.log.dir, else the first of log.dirs (AbstractKafkaConfig).
func (b *Broker) nameVolumes() error {
	n, meta := b.h.Volumes(), b.settings.str(metadataLogDir)
	b.volumes = make([]volume, n)
	names, err := b.cfg.Directories(n)
	if err != nil {
		return err
	}
	b.volumes[n-1].metadataOnly = len(b.cfg.LogDirs) == n-1 && n > 1
	for i := range b.volumes {
		v := &b.volumes[i]
		v.id, v.name, v.clean = engine.VolumeID(i), names[i], -1
		if v.name == meta {
			b.metaVolume = v.id
		}
	}
	b.static = b.staticConfigs()
	clear(b.effectiveValues)
	b.emitStaticConfigs()
	return nil
}

// loadVolumes reads all volumes at the same time, and then calls onVolumes. It
// changes no volume before it has checked the owner of all of them.
func (b *Broker) loadVolumes() {
	if err := b.nameVolumes(); err != nil {
		b.halt(err)
		return
	}
	b.eachVolume(b.readIdentity, func() {
		if err := b.checkIdentities(); err != nil {
			b.halt(err)
			return
		}
		b.eachVolume(b.loadVolume, b.onVolumes)
	})
}

// eachVolume calls work for every online volume. Then it calls then, unless the
// node has ended. A volume whose work fails goes offline.
func (b *Broker) eachVolume(work func(v *volume, done func(error)), then func()) {
	all := b.whenAll(then)
	for i := range b.volumes {
		v := &b.volumes[i]
		if v.offline {
			continue
		}
		all.add()
		work(v, func(err error) {
			if err != nil {
				b.volumeOffline(v.id, err)
			}
			all.done()
		})
	}
	all.done()
}

func (b *Broker) loadVolume(v *volume, done func(error)) {
	b.format(v, func(err error) {
		if err != nil {
			done(err)
			return
		}
		b.readCleanMarker(v, func() {
			b.readCheckpoints(v, func(err error) {
				if err != nil {
					done(err)
					return
				}
				b.scanVolume(v, done)
			})
		})
	})
}

// readCleanMarker reads the clean-shutdown marker, whose broker epoch the registration reports.
func (b *Broker) readCleanMarker(v *volume, done func()) {
	b.files.readIfThere(v.id, cleanShutdownFile, func(data []byte, there bool, err error) {
		switch v.hasMarker = there || err != nil; {
		case err != nil: // like a marker without an epoch (CleanShutdownFileHandler.read)
			b.h.Logf(engine.Warn, "log directory %s: %s cannot be read: %v", v.name, cleanShutdownFile, err)
			if b.h.Observed() {
				b.h.Emit(view.DamageFound{Of: cleanShutdownFile})
			}
		case there:
			v.clean = parseCleanShutdown(data)
		}
		done()
	})
}

// removeCleanMarkers removes the clean-shutdown markers, and lets no log be opened until they are gone. Kafka does that as soon
// as it has loaded the metadata, whether or not it has registered (LogManager.loadLogs). From then on, only a complete shutdown
// is clean.
func (b *Broker) removeCleanMarkers() {
	if b.removingMarkers || !slices.ContainsFunc(b.volumes, func(v volume) bool { return v.hasMarker && !v.offline }) {
		return
	}
	b.removingMarkers = true
	b.opening++
	b.eachVolume(func(v *volume, done func(error)) {
		v.hasMarker = false
		b.files.remove(v.id, cleanShutdownFile, done)
	}, func() {
		b.removingMarkers = false
		b.opening--
		b.openNext()
	})
}

// previousEpoch returns the broker epoch of the last incarnation if it was shut
// down cleanly on every volume, else -1. With -1 the controller treats the
// shutdown as unclean (KIP-966).
func (b *Broker) previousEpoch() int64 {
	epoch := b.volumes[0].clean
	for i := range b.volumes {
		if v := &b.volumes[i]; v.offline || v.clean != epoch {
			return -1
		}
	}
	return epoch
}

// volumeOffline marks a volume as failed until the end of the incarnation. Without
// the metadata log, or without any volume for partitions, the node ends, as Kafka
// does (ReplicaManager and LogManager.handleLogDirFailure). While the logs are being closed
// for a shutdown, the failure only prevents the clean-shutdown marker: Kafka's
// LogDirFailureHandler has ended by then (ReplicaManager.shutdown).
func (b *Broker) volumeOffline(id engine.VolumeID, err error) {
	v := &b.volumes[id]
	if v.offline || b.stopped {
		return
	}
	v.offline = true
	b.h.Probe("broker.volume.offline")
	b.h.Logf(engine.Error, "log directory %s is offline: %v", v.name, err)
	b.emitVolumeOffline(id, err)
	if b.closing {
		return
	}
	if id == b.metaVolume || b.onlineVolumes() == 0 {
		b.halt(fmt.Errorf("log directory %s: %w", v.name, err))
		return
	}
	b.partitionsOffline(id)
	b.lifecycle.dirOffline(v.dir)
}

// onlineVolumes counts the volumes that can hold partitions.
func (b *Broker) onlineVolumes() int {
	n := 0
	for i := range b.volumes {
		if v := &b.volumes[i]; !v.offline && !v.metadataOnly {
			n++
		}
	}
	return n
}

// anyOffline reports whether a volume has failed, before or after the start.
func (b *Broker) anyOffline() bool {
	return slices.ContainsFunc(b.volumes, func(v volume) bool { return v.offline })
}

// volumeOf finds the online volume of a directory id; nil if there is none.
func (b *Broker) volumeOf(dir image.UUID) *volume {
	return xslices.Find(b.volumes, func(v *volume) bool { return !v.offline && !v.metadataOnly && v.dir == dir })
}

// volumeNamed finds the volume of a path in log.dirs; nil if there is none.
func (b *Broker) volumeNamed(name string) *volume {
	return xslices.Find(b.volumes, func(v *volume) bool { return !v.metadataOnly && v.name == name })
}

func sortUUIDs(ids [][16]byte) {
	slices.SortStableFunc(ids, func(a, b [16]byte) int { return slices.Compare(a[:], b[:]) })
}
