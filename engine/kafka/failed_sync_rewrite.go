package kafka

import (
	"slices"

	"trial/engine"
)

// rewriteFile is in the root of a volume while logs there may contain data that the disk
// does not have: a sync has failed in an earlier incarnation (engine.SyncFailed), and not
// all data has been written again since. Kafka trusts the data that it reads. Its next
// sync succeeds without writing, and a power failure may leave a gap in a part of the log
// that recovery does not check.
const rewriteFile = ".rewrite"

// checkFailedSync finds out whether logs of a volume must be written again. Recovery rewrites
// everything after the recovery points. Earlier data was synced without an error. The
// host's file is renamed before any log is open: if a sync fails in this incarnation,
// too, the new file is not removed together with the old one.
func (b *Broker) checkFailedSync(v *volume, entries []engine.DirEntry, done func(error)) {
	there := func(name string) bool {
		return slices.ContainsFunc(entries, func(e engine.DirEntry) bool { return e.Name == name })
	}
	failed := there(engine.SyncFailed)
	if v.rewrite = failed || there(rewriteFile); v.rewrite {
		b.h.Probe("broker.volume.doubted")
		b.h.Logf(engine.Warn, "log directory %s: a sync has failed, so its logs are written again from their recovery points on", v.name)
		v.clean = -1
	}
	if !failed {
		done(nil)
		return
	}
	b.files.rename(v.id, engine.SyncFailed, rewriteFile, done)
}

// removeRewriteFiles removes rewriteFile from volumes whose logs are all open.
func (b *Broker) removeRewriteFiles() {
	if !b.caughtUp || b.opening > 0 {
		return
	}
	for i := range b.volumes {
		v := &b.volumes[i]
		if !v.rewrite || v.offline || slices.ContainsFunc(b.parts.list, func(p *hosted) bool { return p.unopened(v) }) {
			continue
		}
		v.rewrite = false
		b.files.remove(v.id, rewriteFile, func(err error) {
			if err != nil {
				b.volumeOffline(v.id, err)
			}
		})
	}
}

// unopened reports whether the replica has a log on this volume that is not open yet: it
// waits for the next start, or is a future log that is being opened.
func (p *hosted) unopened(v *volume) bool {
	return slices.ContainsFunc(p.kept, func(f foundAt) bool { return f.v == v }) || p.resume.v == v ||
		p.future != nil && p.future.vol == v.id && p.future.stage == moveCreating
}
