package world

import (
	"slices"
	"time"

	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/spec"
)

// Archive has the files that make the starts of a service cheap, by their names in Service.Files: the classes of a JVM (AppCDS), and
// the bytecode that an image of Python lacks. A run of its own makes them, because some JVMs and class paths refuse to. That run is
// deterministic, so a replay gets the same files.
type Archive map[string][]byte

// javaOptions returns the options that make or use the archive.
func (w *World) javaOptions(v *spec.Service, m *linux.Machine) string {
	switch {
	case w.MakesArchives && v.IsJava():
		return "-XX:ArchiveClassesAtExit=" + supervisor.ArchiveVolume + "/" + supervisor.ClassArchive
	case w.Archives[v.ReleaseName()][supervisor.ClassArchive] != nil:
		return "-Xlog:cds*=off -XX:SharedArchiveFile=" + m.File(supervisor.ClassArchive)
	}
	return ""
}

// pythonVariables lets Python write its bytecode, which many images forbid.
func (w *World) pythonVariables(v *spec.Service) []string {
	if w.MakesArchives && v.LacksBytecode() {
		return []string{"PYTHONDONTWRITEBYTECODE="}
	}
	return nil
}

// bytecodeOf returns the bytecode that a machine has written for the modules of its image. A mounted module must be read in each
// run, so that a replay notices its change. A generated one may differ by the seed.
func bytecodeOf(v *spec.Service, m *linux.Machine) Archive {
	archive := Archive{}
	if !v.LacksBytecode() {
		return archive
	}
	for name, content := range m.ReadDir("/") {
		if v.HasSourceOf("/"+name, content) {
			archive["/"+name] = content
		}
	}
	return archive
}

// CollectArchives returns the archives of the releases that some services run, by spec.Service.ReleaseName.
// It stops the JVMs, which then write their classes.
func (w *World) CollectArchives(services []*spec.Service) map[string]Archive {
	archives := map[string]Archive{}
	for _, v := range slices.Backward(services) {
		m := w.Services[v.Name].Machines()[0]
		v = v.On(m)
		archive := bytecodeOf(v, m)
		if v.IsJava() && m.Running() && w.Stage.Stop(m.Name()) == nil {
			w.Await(time.Minute, func() bool { return !m.Running() })
			for _, name := range []string{supervisor.ClassArchive, supervisor.ClassDirectories} {
				content := m.ReadFile(supervisor.ArchiveVolume + "/" + name)
				if len(content) == 0 {
					break
				}
				archive[name] = content
			}
		}
		if len(archive) > 0 {
			archives[v.ReleaseName()] = archive
		}
	}
	return archives
}
