package try

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"trial/sim/program"
)

// Most of the processor time of a run with Java is for loading and compiling classes at each start. So JVMs get an archive of
// their classes (AppCDS). A run of its own makes the archive, because some JVMs and class paths refuse
// to. That run is deterministic, so a replay gets the same archive.
const (
	archiveName   = "classes.jsa"
	archiveVolume = "/var/cache/trial"
)

func (v *Service) isJava() bool {
	return slices.ContainsFunc(strings.Fields(strings.Join(v.Command, " ")), func(word string) bool { return filepath.Base(word) == "java" })
}

// javaOptions returns the options that make or use the archive.
func (r *run) javaOptions(v *Service, m *program.Machine) string {
	switch {
	case r.a.archives && v.isJava():
		return "-XX:ArchiveClassesAtExit=" + archiveVolume + "/" + archiveName
	case r.archives[v.Name] != nil:
		return "-Xlog:cds*=off -XX:SharedArchiveFile=" + m.File(archiveName)
	}
	return ""
}

// collectArchives stops the JVMs, which then write their archives.
func (r *run) collectArchives() {
	r.out.archives = map[string][]byte{}
	for _, v := range slices.Backward(r.spec.Services) {
		if m := r.services[v.Name].Machines()[0]; v.isJava() && m.Running() && r.stage.Stop(m.Name()) == nil {
			r.await(time.Minute, func() bool { return !m.Running() })
			if archive := m.ReadFile(archiveVolume + "/" + archiveName); len(archive) > 0 {
				r.out.archives[v.Name] = archive
			}
		}
	}
}
