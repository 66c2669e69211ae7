package brokers

import (
	"strings"

	"trial/sim/cluster/scenario"
	"trial/sim/kafkadist"
)

// java is the JVM for a release of Apache Kafka.
type java struct {
	release *kafkadist.Release
	jdk     kafkadist.JDK
}

// javaOptions save processor time. Most of it is for loading and compiling classes at each start, and for threads that
// wake up without work.
const javaOptions = "-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+UseSerialGC " +
	"-Xms512m -Xmx1g -Xmn96m -XX:MetaspaceSize=256m -XX:GuaranteedSafepointInterval=0 -XX:-PrintWarnings -XX:-BytecodeVerificationRemote " +
	"-Djava.net.preferIPv4Stack=true -Dlog4j2.disableJmx=true"

// command returns the start of a command line. config is the directory with the configuration of the logger.
func (j *java) command(config, options string) string {
	logger := "-Dlog4j.configuration=file:" + config + "/log4j.properties"
	if j.release.Log4j2 {
		logger = "-Dlog4j2.configurationFile=" + config + "/log4j2.properties"
	}
	return strings.Join([]string{scenario.ShellWord(j.jdk.Java), javaOptions, options, logger, "-cp", scenario.ShellWord(strings.Join(j.release.Jars, ":"))}, " ")
}
