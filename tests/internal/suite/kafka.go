package suite

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"trial/sim/kafkadist"
)

// kafkaLibs is the environment variable with the directory of the jars of Apache Kafka
// 4.4 (libs of a release).
const kafkaLibs = "KAFKA_LIBS"

// kafkaVersion is the version that Maven downloads if kafkaLibs is not set.
const kafkaVersion = "4.4.0"

// Java returns a command that runs Java with the jars of Apache Kafka.
func Java(t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	java := Tool(t, "java")
	libs, err := jars()
	if err != nil {
		t.Fatalf("this test needs Apache Kafka: %v; or set %s to the directory of its jars", err, kafkaLibs)
	}
	return exec.Command(java, append([]string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", filepath.Join(libs, "*")}, args...)...)
}

// jars returns the directory of Kafka's jars: the given one, or one in the user's
// cache, which Maven fills the first time.
var jars = sync.OnceValues(func() (string, error) {
	if libs := os.Getenv(kafkaLibs); libs != "" {
		return libs, nil
	}
	return kafkadist.Fetch("kafka-and-streams-"+kafkaVersion, []string{
		"org.apache.kafka:kafka_2.13:" + kafkaVersion,
		"org.apache.kafka:kafka-tools:" + kafkaVersion,
		"org.apache.kafka:kafka-streams:" + kafkaVersion,
		"org.slf4j:slf4j-nop:1.7.36",
	}, nil)
})
