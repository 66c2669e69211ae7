package bytes

import (
	"encoding/json"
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
	CleanShutdown  = ".kafka_cleanshutdown"
	LeaderEpochs   = "leader-epoch-checkpoint"
	QuorumState    = MetadataDir + "/quorum-state"
)

// IsSmallFile reports whether a path is one of these files. Kafka writes them with a
// temporary name, syncs them and renames them.
func IsSmallFile(path string) bool {
	switch path {
	case RecoveryPoints, HighWatermarks, LogStarts, CleanShutdown, QuorumState:
		return true
	}
	return strings.HasSuffix(path, "/"+LeaderEpochs)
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

// StoredEpoch is an entry of a leader epoch checkpoint.
type StoredEpoch struct {
	Epoch int32
	Start int64
}

// EpochCheckpoint decodes a leader epoch checkpoint. It omits lines that are no entry.
func EpochCheckpoint(data []byte) (list []StoredEpoch) {
	for line := range strings.Lines(string(data)) {
		first, second, _ := strings.Cut(strings.TrimSpace(line), " ")
		epoch, err := strconv.ParseInt(first, 10, 32)
		if start, err2 := strconv.ParseInt(second, 10, 64); err == nil && err2 == nil {
			list = append(list, StoredEpoch{int32(epoch), start})
		}
	}
	return list
}

// Election is the content of the file quorum-state.
type Election struct {
	Epoch int32 `json:"leaderEpoch"`
	Vote  int32 `json:"votedId"`
}

// DecodeElection returns no epoch and no vote for a damaged file.
func DecodeElection(data []byte) (e Election) {
	if json.Unmarshal(data, &e) != nil {
		return Election{-1, -1}
	}
	return e
}
