package tier

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// kafkaLibs is the environment variable with the directory of the jars of Apache Kafka
// 4.3 (libs of a release).
const kafkaLibs = "KAFKA_LIBS"

// kafkaVersion is the version that Maven downloads if kafkaLibs is not set.
const kafkaVersion = "4.3.0"

// Java returns a command that runs Java with the jars of Apache Kafka. The test belongs to Full.
func Java(t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	java := Tool(t, "java")
	libs, err := jars()
	if err != nil {
		t.Fatalf("this test needs Apache Kafka: %v", err)
	}
	return exec.Command(java, append([]string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", filepath.Join(libs, "*")}, args...)...)
}

// pom is a Maven project that depends on Kafka's jars.
const pom = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>trial</groupId><artifactId>interop</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>` + kafkaVersion + `</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>` + kafkaVersion + `</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>` + kafkaVersion + `</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
`

// jars returns the directory of Kafka's jars: the given one, or one in the user's
// cache, which Maven fills the first time.
var jars = sync.OnceValues(func() (string, error) {
	if libs := os.Getenv(kafkaLibs); libs != "" {
		return libs, nil
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("no place for its jars: %w; set %s to their directory", err, kafkaLibs)
	}
	libs := filepath.Join(cache, "trial", "kafka-and-streams-"+kafkaVersion)
	if _, err := os.Stat(libs); err == nil {
		return libs, nil
	}
	return libs, fetchJars(libs)
})

// fetchLimit is the time limit for Maven's first download.
const fetchLimit = 4 * time.Minute

// fetchJars downloads the jars to a directory. The directory exists only after the
// download is complete.
func fetchJars(libs string) error {
	mvn, err := exec.LookPath("mvn")
	if err != nil {
		return fmt.Errorf("set %s to the directory of its jars, or install Maven, which fetches them (%w)", kafkaLibs, err)
	}
	if err := os.MkdirAll(filepath.Dir(libs), 0o755); err != nil {
		return err
	}
	tmp, err := os.MkdirTemp(filepath.Dir(libs), "fetching-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	project := filepath.Join(tmp, "pom.xml")
	if err := os.WriteFile(project, []byte(pom), 0o644); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), fetchLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, mvn, "-q", "-B", "-f", project, "dependency:copy-dependencies", "-DoutputDirectory="+filepath.Join(tmp, "libs"))
	cmd.WaitDelay = time.Second
	if out, err := cmd.CombinedOutput(); err != nil {
		first, _, _ := bytes.Cut(bytes.TrimSpace(out), []byte("\n"))
		return fmt.Errorf("its jars could not be fetched by Maven: %w: %.300s", errors.Join(ctx.Err(), err), first)
	}
	if err := os.Rename(filepath.Join(tmp, "libs"), libs); err != nil && !errors.Is(err, os.ErrExist) {
		return err // if two tests download at the same time, the first one is enough
	}
	return nil
}
