package world

import (
	"slices"
	"time"

	"trial/cmd/simrun/internal/spec"
	"trial/sim/program"
)

// Most of the processor time of a run with Java is for loading and compiling classes at each start. So JVMs get an archive of
// their classes (AppCDS). A run of its own makes the archive, because some JVMs and class paths refuse
// to. That run is deterministic, so a replay gets the same archive.
const (
	archiveName   = "classes.jsa"
	archiveVolume = "/var/cache/trial"
)

// javaOptions returns the options that make or use the archive.
func (w *World) javaOptions(v *spec.Service, m *program.Machine) string {
	switch {
	case w.MakesArchives && v.IsJava():
		return "-XX:ArchiveClassesAtExit=" + archiveVolume + "/" + archiveName
	case w.Archives[v.Name] != nil:
		return "-Xlog:cds*=off -XX:SharedArchiveFile=" + m.File(archiveName)
	}
	return ""
}

// CollectArchives stops the JVMs, and returns the archives that they then write.
func (w *World) CollectArchives() map[string][]byte {
	archives := map[string][]byte{}
	for _, v := range slices.Backward(w.Spec.Services) {
		if m := w.Services[v.Name].Machines()[0]; v.IsJava() && m.Running() && w.Stage.Stop(m.Name()) == nil {
			w.Await(time.Minute, func() bool { return !m.Running() })
			if archive := m.ReadFile(archiveVolume + "/" + archiveName); len(archive) > 0 {
				archives[v.Name] = archive
			}
		}
	}
	return archives
}
