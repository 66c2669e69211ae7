package kafka

import (
	"slices"
	"strings"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// This file decides when a partition may use the name of a directory. The file systems of macOS and Windows ignore
// case, so orders-0 and Orders-0 may be one directory. Such names are called twins here. The broker does not know the
// kind of its file system: it changes only one of two twins at a time, and the disk reports whether the name is taken.

// dirAt names a directory on a volume.
type dirAt struct {
	vol  engine.VolumeID
	name string
}

func (p *hosted) at() dirAt { return dirAt{p.vol, p.dir} }

// folded is equal for a directory and its twins.
func (at dirAt) folded() dirAt { return dirAt{at.vol, strings.ToLower(at.name)} }

// blockedDir is a directory that is being removed or renamed, with the callbacks that wait for its name.
type blockedDir struct {
	name    string
	waiting []func()
}

// blockedDirs has the blocked directories by their folded names.
type blockedDirs map[dirAt][]*blockedDir

// await calls then when the first blocked directory that matches is free. It returns false if there is none.
func (s blockedDirs) await(at dirAt, matches func(*blockedDir) bool, then func()) bool {
	list := s[at.folded()]
	i := slices.IndexFunc(list, matches)
	if i >= 0 {
		list[i].waiting = append(list[i].waiting, then)
	}
	return i >= 0
}

func (at dirAt) is(d *blockedDir) bool       { return d.name == at.name }
func (at dirAt) isTwinOf(d *blockedDir) bool { return d.name != at.name }

// whenFree calls then when the name of a directory is free: immediately, or after an old
// directory with this name was removed.
func (b *Broker) whenFree(at dirAt, then func()) {
	if !b.parts.blocked.await(at, at.is, then) {
		then()
	}
}

// blockDir marks a directory as being removed, and freeDir as removed.
func (b *Broker) blockDir(at dirAt) {
	if list := b.parts.blocked[at.folded()]; !slices.ContainsFunc(list, at.is) {
		b.parts.blocked[at.folded()] = append(list, &blockedDir{name: at.name})
	}
}

func (b *Broker) freeDir(at dirAt) {
	key := at.folded()
	list := b.parts.blocked[key]
	i := slices.IndexFunc(list, at.is)
	if i < 0 {
		return
	}
	waiting := list[i].waiting
	if b.parts.blocked[key] = slices.Delete(list, i, i+1); len(list) == 1 {
		delete(b.parts.blocked, key)
	}
	for _, then := range waiting {
		then()
	}
	b.retryRefused(key)
}

// refuse takes a replica offline because something else has the name of its directory. The volume and its other
// partitions stay online. Kafka does not serve such a replica either (UnifiedLog.initializeTopicId).
func (b *Broker) refuse(p *hosted) {
	if p.phase != opening {
		return
	}
	b.h.Logf(engine.Error, "partition %s is offline: its name is taken in %s. If the file system ignores case, topics need names that differ in more than case: delete one of them",
		p.dir, b.volumes[p.vol].name)
	if p.rename != "" { // it may have the only copy of its records
		b.renameOldDir(p.vol, p.rename, b.uniqueDirName(p.dir, format.StrayDir), func(string) {})
	}
	key := p.at().folded()
	b.parts.refused[key] = append(slices.DeleteFunc(b.parts.refused[key], func(o *hosted) bool { return o.phase == deleting }), p)
	p.phase, p.vol = failed, nowhere
	b.assignments.check(p)
}

// retryRefused starts the replicas again that were refused because of a twin that is gone now.
func (b *Broker) retryRefused(key dirAt) {
	refused := b.parts.refused[key]
	delete(b.parts.refused, key)
	for _, p := range refused {
		if p.phase == failed && !b.stopping && !b.stopped {
			b.unhost(p)
			b.host(p.tp, p.reg)
		}
	}
}

// checkName reports whether a twin has the name that a future log is about to get. The caller has blocked the name, so
// no twin is created afterwards. Without a twin, done is called at once.
func (b *Broker) checkName(at dirAt, done func(taken bool)) {
	isTwin := func(vol engine.VolumeID, name string) bool {
		return vol == at.vol && name != at.name && strings.EqualFold(name, at.name)
	}
	if !isTwin(b.metaVolume, partitionDir(metadataTopic, 0)) && !slices.ContainsFunc(b.parts.list, func(p *hosted) bool { return isTwin(p.vol, p.dir) }) {
		done(false)
		return
	}
	b.files.do(engine.DiskOp{Kind: engine.OpStat, Volume: at.vol, Path: at.name}, func(op *engine.DiskOp) { done(op.Err == nil) })
}
