package plan

import (
	"path"
	"slices"
	"strings"

	"trial/engine/kafka/plog/format"
	"trial/faults"
	"trial/internal/data/xslices"
)

// FileKinds are the kinds of files and directories that a disk fault can name, with the operations that brokers
// execute on them during a run. The names are those of Kafka's formats.
var FileKinds = fileKinds()

func fileKinds() []faults.FileKind {
	const (
		write, sync, read, create, rename, remove, truncate = faults.ToAppend, faults.ToSync, faults.ToRead, faults.ToCreate, faults.ToRename, faults.ToDelete, faults.ToTruncate
		syncDir                                             = faults.ToDirSync
	)
	replaced := []faults.Operation{write, sync, read, create, rename, syncDir} // written under a temporary name and renamed
	removed := append(slices.Clone(replaced), remove)
	log := append(slices.Clone(removed), truncate)
	kinds := []faults.FileKind{
		{Name: "log", Ops: log}, {Name: coordinatorLog, Ops: log}, {Name: metadataLog, Ops: log}, {Name: metadataSnapshot, Ops: removed},
		{Name: "index", Ops: removed}, {Name: "time-index", Ops: removed}, {Name: "transaction-index", Ops: removed}, {Name: "producer-snapshot", Ops: removed},
		{Name: logDirectory, Ops: []faults.Operation{read, syncDir}}, {Name: partitionDir, Ops: []faults.Operation{create, rename, remove, read, syncDir}},
	}
	for _, name := range namedFiles {
		k := faults.FileKind{Name: strings.TrimPrefix(name, "."), Ops: replaced}
		if name == format.CleanShutdown || name == format.PartitionMetadata || name == format.LeaderEpochs {
			k.Ops = removed
		}
		kinds = append(kinds, k)
	}
	return kinds
}

// FileKindNames returns the names of FileKinds.
func FileKindNames() []string {
	return xslices.Map(FileKinds, func(k faults.FileKind) string { return k.Name })
}

// Kinds of files whose names have no suffix of their own in Kafka's formats.
const (
	metadataLog      = "metadata-log"
	coordinatorLog   = "coordinator-log"
	metadataSnapshot = "metadata-snapshot"
	logDirectory     = "log-directory"
	partitionDir     = "partition-directory"
)

// segmentKinds are the kinds of the files of a segment, by suffix.
var segmentKinds = map[string]string{
	format.Log: "log", format.Index: "index", format.TimeIndex: "time-index", format.TxnIndex: "transaction-index", format.Snapshot: "producer-snapshot",
}

// namedFiles have one name everywhere, which is also the name of their kind, without a dot at the start.
var namedFiles = []string{
	format.LeaderEpochs, format.RecoveryPoints, format.HighWatermarks, format.LogStarts, format.CleanedTo,
	format.PartitionMetadata, format.QuorumState, format.MetaProperties, format.CleanShutdown,
}

// FileKindOf returns the kind of a file or directory by its path in a log directory. It is "" for files that are
// neither Kafka's nor ZooKeeper's.
func FileKindOf(name string) string {
	if name == "." {
		return logDirectory
	}
	dir, base := path.Split(name)
	for _, temporary := range []string{".tmp", ".part"} {
		base = strings.TrimSuffix(base, temporary)
	}
	if dir == ensembleDir {
		return ensembleFileKind(base)
	}
	if slices.Contains(namedFiles, base) {
		return strings.TrimPrefix(base, ".")
	}
	if dir == "" {
		if strings.HasPrefix(base, ".") || !strings.Contains(base, "-") {
			return ""
		}
		return partitionDir
	}
	if _, suffix, ok := format.ParseSegmentName(base); ok {
		kind, _, _ := strings.Cut(suffix[1:], ".")
		switch {
		case "."+kind != format.Log:
		case strings.HasPrefix(dir, "__cluster_metadata-"):
			return metadataLog
		case strings.HasPrefix(dir, "__"):
			return coordinatorLog
		}
		return segmentKinds["."+kind]
	}
	if strings.HasSuffix(base, format.MetadataSnapshot) {
		return metadataSnapshot
	}
	return ""
}
