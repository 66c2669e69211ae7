package bytes

import (
	"strconv"
	"strings"
)

// Names of the small files beside the logs. Leader epochs and the quorum state are in the directory of a
// log, the others in the root of a volume.
const (
	RecoveryPoints = "recovery-point-offset-checkpoint"
	HighWatermarks = "replication-offset-checkpoint"
	LogStarts      = "log-start-offset-checkpoint"
	CleanerOffsets = "cleaner-offset-checkpoint"
	leaderEpochs   = "leader-epoch-checkpoint"
	quorumState    = MetadataDir + "/quorum-state"
)

// IsSmallFile reports whether a path is one of these files. Kafka writes them with a
// temporary name, syncs them and renames them.
func IsSmallFile(path string) bool {
	switch path {
	case RecoveryPoints, HighWatermarks, LogStarts, quorumState:
		return true
	}
	return strings.HasSuffix(path, "/"+leaderEpochs)
}

// StoredOffset is an entry of an offset checkpoint.
type StoredOffset struct {
	Dir    string // directory of the log
	Offset int64
}

// OffsetCheckpoint decodes an offset checkpoint, in the order of the file. It omits lines that are no entry.
func OffsetCheckpoint(data []byte) []StoredOffset {
	var list []StoredOffset
	for line := range strings.Lines(string(data)) {
		if w := strings.Fields(line); len(w) == 3 {
			if o, err := strconv.ParseInt(w[2], 10, 64); err == nil {
				list = append(list, StoredOffset{w[0] + "-" + w[1], o})
			}
		}
	}
	return list
}
