package linux

import (
	"io/fs"
	"regexp"
	"strings"

	"trial/sim/linux/jvmcode"
	"trial/sim/linux/supervisor"
)

// quickJava saves processor time of JVMs, most of which is for their starts. They get only the quick compiler, and use it later,
// because each compilation costs five stops. Their threads for cleaning up do not wake without work. Their archives of classes
// stay at the addresses for which they were made.
//
// Java 8 exits at an unknown option in a variable. So the newer options are in a file of flags, which Java 8 does not read if a
// variable names it. Newer JVMs read it first, even without the launcher, so all options of the user have priority.
const (
	quickJava = "-XX:+IgnoreUnrecognizedVMOptions -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions " +
		"-XX:GuaranteedSafepointInterval=0"
	javaFlags     = "+UnlockDiagnosticVMOptions\nCompileThresholdScaling=5\nAsyncDeflationInterval=0\nArchiveRelocationMode=0\n"
	javaFlagsFile = "java.flags"
)

// javaFlags returns the file of flags. A JVM that may add compiler threads reads the memory in use after each compilation, which is
// costly on a machine with a limit.
func (m *Machine) javaFlags() string {
	if m.Service.MemoryLimit > 0 {
		return javaFlags + "-UseDynamicNumberOfCompilerThreads\n"
	}
	return javaFlags
}

// Each JVM reads toolOptions. Only the command java of Java 9 and newer reads launcherOptions, which has priority.
const toolOptions, launcherOptions = "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"

// ownArchive matches the options by which a user decides about archives of classes.
var ownArchive = regexp.MustCompile(`-Xshare|SharedArchive|ArchiveClassesAtExit|-XX:AOT`)

// archivePrefixes gives Trial's archive of classes to each JVM that has no such option of its own. Java 25 refuses to start with both
// an archive and an AOT cache.
func (m *Machine) archivePrefixes() []supervisor.Prefix {
	if m.Service.JavaArchive == nil {
		return nil
	}
	archive := m.Service.JavaArchive(m)
	if archive == "" {
		return nil
	}
	hasOwn := func(machine fs.FS, dir, _ string, args, env []string) bool {
		return ownArchive.MatchString(strings.ReplaceAll(jvmcode.Options(machine, dir, args, env), archive, ""))
	}
	return []supervisor.Prefix{{Variable: launcherOptions, Value: archive, Separator: " ", Refuses: hasOwn}}
}

// addJavaOptions puts Trial's options before those of the user, which so have priority.
func (m *Machine) addJavaOptions(values map[string]string) {
	values[toolOptions] = strings.TrimSpace(quickJava + " -XX:Flags=" + m.File(javaFlagsFile) + " " + values[toolOptions])
}

// IsJavaGreeting reports whether a JVM repeats in a line the options that Trial has given it.
func IsJavaGreeting(line string) bool {
	return strings.HasPrefix(line, "Picked up "+toolOptions) || strings.HasPrefix(line, "NOTE: Picked up "+launcherOptions)
}
