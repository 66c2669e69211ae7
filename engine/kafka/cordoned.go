package kafka

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

// cordonedDirs is the config with the log directories that get no new replicas (KIP-1066). The
// controller places no replicas on a broker whose directories are all cordoned.
const cordonedDirs = "cordoned.log.dirs"

// cordoned reports whether a volume gets no new logs.
func (b *Broker) cordoned(v *volume) bool {
	list := configs.List(b.setting(cordonedDirs))
	return !v.metadataOnly && (slices.Contains(list, "*") || slices.Contains(list, v.name))
}

// supportsCordonedDirs reports whether the metadata version supports cordoned directories.
func (b *Broker) supportsCordonedDirs() bool {
	return b.image.Feature(metadataFeature) >= image.CordonedDirsVersion
}

// logDirNames are the paths of the log directories.
func (b *Broker) logDirNames() (names []string) {
	for i := range b.volumes {
		if v := &b.volumes[i]; !v.metadataOnly {
			names = append(names, v.name)
		}
	}
	return names
}

// cordonedIDs returns the ids of the cordoned directories, for the controller.
func (b *Broker) cordonedIDs() []image.UUID {
	ids := []image.UUID{}
	for i := range b.volumes {
		if v := &b.volumes[i]; b.cordoned(v) && !v.offline {
			ids = append(ids, v.dir)
		}
	}
	sortUUIDs(ids)
	return ids
}

// reportCordoned sends a heartbeat now if the cordoned directories have changed.
func (l *lifecycle) reportCordoned() {
	if l.b.caughtUp && l.registered && !slices.Equal(l.b.cordonedIDs(), l.cordoned) {
		l.b.h.Logf(engine.Info, "%s is now %q", cordonedDirs, l.b.setting(cordonedDirs))
		l.sendSoon()
	}
}
