package kafka

import (
	"fmt"
	"strings"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
)

// foundDir is a partition directory that existed at boot.
type foundDir struct {
	name      string
	topic     string
	partition int32
	future    bool     // a future log: it was to replace the log in another directory
	id        [16]byte // topic id in partition.metadata
	hasID     bool     // id could be read
	claimed   bool     // a partition uses it, or it was renamed or removed
}

// scanVolume finds the partition directories of a volume and the topic id of each.
func (b *Broker) scanVolume(v *volume, done func(error)) {
	b.files.list(v.id, ".", func(entries []engine.DirEntry, err error) {
		if err != nil {
			done(err)
			return
		}
		for _, e := range entries {
			switch f, ok := parseFoundDir(e.Name); {
			case !e.Dir:
			case strings.HasSuffix(e.Name, format.DeletedDir):
				b.removeDir(v.id, e.Name)
			case strings.HasSuffix(e.Name, format.StrayDir):
				b.h.Logf(engine.Warn, "log directory %s contains %s, the directory of a replica that was moved or deleted. Remove it if its records are not needed", v.name, e.Name)
			case ok && f.topic == metadataTopic && v.id != b.metaVolume:
				b.halt(fmt.Errorf("log directory %s has a metadata log, but metadata.log.dir is %s: use the directory that had it before, or remove the one that is not needed",
					v.name, b.volumes[b.metaVolume].name))
				return
			case ok && f.topic != metadataTopic && !v.metadataOnly:
				v.found = append(v.found, f)
			}
		}
		b.checkFailedSync(v, entries, func(err error) {
			if err != nil {
				done(err)
				return
			}
			b.readBootstrap(v, entries, func(err error) {
				if err != nil {
					done(err)
					return
				}
				b.readPartitionMetas(v, done)
			})
		})
	})
}

func parseFoundDir(name string) (f foundDir, ok bool) {
	f.name = name
	if rest, cut := strings.CutSuffix(name, format.FutureDir); cut {
		if i := strings.LastIndexByte(rest, '.'); i > 0 {
			name, f.future = rest[:i], true
		}
	}
	f.topic, f.partition, ok = parsePartitionDir(name)
	return f, ok
}

// metaReaders is the number of partition.metadata files that are read at the same time.
const metaReaders = 64

// readPartitionMetas reads the topic ids of the partition directories of a volume.
func (b *Broker) readPartitionMetas(v *volume, done func(error)) {
	var failed error
	all := newPending(func() { done(failed) })
	i := 0
	var next func()
	next = func() {
		if i == len(v.found) || failed != nil {
			all.done()
			return
		}
		f := &v.found[i]
		i++
		b.readPartitionMeta(v, f, func(err error) {
			if failed == nil {
				failed = err
			}
			next()
		})
	}
	for range metaReaders {
		all.add()
		next()
	}
	all.done()
}

func (b *Broker) readPartitionMeta(v *volume, f *foundDir, done func(error)) {
	b.files.readIfThere(v.id, f.name+"/"+partitionMetaFile, func(data []byte, there bool, err error) {
		if err != nil {
			done(err)
			return
		}
		if f.id, f.hasID = parsePartitionMeta(data); f.hasID {
			done(nil)
			return
		}
		what := "is missing"
		if there {
			what = fmt.Sprintf("is damaged: it contains %.80q", data)
		}
		b.requireNoRecords(v, f, what, done)
	})
}

// requireNoRecords returns an error for a directory that has records but no valid topic
// id. The id file was durable before the first record, so it was damaged or removed
// later, and the records may still be needed. Kafka does not serve such a log directory
// either (PartitionMetadataFile.read, LogManager.loadLog). A directory without records
// is no error: a crash interrupted its creation.
func (b *Broker) requireNoRecords(v *volume, f *foundDir, what string, done func(error)) {
	b.files.list(v.id, f.name, func(entries []engine.DirEntry, err error) {
		for _, e := range entries {
			if _, suffix, ok := format.ParseSegmentName(e.Name); err == nil && ok && suffix == format.Log && e.Size > 0 {
				if b.h.Observed() {
					b.h.Emit(view.DamageFound{Of: f.name + "/" + partitionMetaFile})
				}
				err = fmt.Errorf("%s/%s %s, and the directory has records: restore the file, or remove the directory to fetch them from other replicas",
					f.name, partitionMetaFile, what)
			}
		}
		done(err)
	})
}

// foundAt is a found directory with its volume.
type foundAt struct {
	*foundDir
	v *volume
}

func (f *foundDir) at() topicPartition { return topicPartition{f.topic, f.partition} }

// indexFound indexes the directories that existed at boot by partition.
func (b *Broker) indexFound() {
	b.foundDirs = map[topicPartition][]foundAt{}
	for i := range b.volumes {
		v := &b.volumes[i]
		for j := range v.found {
			f := &v.found[j]
			b.foundDirs[f.at()] = append(b.foundDirs[f.at()], foundAt{f, v})
		}
	}
}

// foundOf returns the directories of a partition that existed at boot. Directories with
// its name but another topic id are renamed as stray. Directories without a topic id
// have no records and are deleted.
func (b *Broker) foundOf(p *hosted) (current, future []foundAt) {
	for _, at := range b.foundDirs[topicPartition{p.tp.Topic, p.tp.Partition}] {
		if at.claimed {
			continue
		}
		at.claimed = true
		switch {
		case at.v.offline:
		case !at.hasID:
			b.discardDir(at.v.id, at.name)
		case at.id != p.tp.ID:
			b.renameAsStray(at.v.id, at.foundDir)
		case at.future:
			future = append(future, at)
		default:
			current = append(current, at)
		}
	}
	return current, future
}
