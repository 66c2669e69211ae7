// Package kafkadist (internal) finds the jars of a release of Apache Kafka or ZooKeeper, and a JDK that can run them.
//
// The jars come from a folder, or from the user's Maven. A folder of the cache exists only after its
// download is complete, so processes share the cache without a lock.
//
// Not here: how a broker is configured and started.
package kafkadist

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Release is a release of Kafka or ZooKeeper on this machine.
type Release struct {
	Version Version
	Jars    []string // the class path: absolute and sorted
	Log4j2  bool     // it logs with Log4j 2; otherwise with Log4j 1 or reload4j
}

// CacheDir returns the absolute path of Trial's cache: TRIAL_CACHE, or trial in the user's cache
// directory. It may not exist yet.
func CacheDir() (string, error) {
	if dir := os.Getenv("TRIAL_CACHE"); dir != "" {
		return filepath.Abs(dir)
	}
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("no cache directory: set TRIAL_CACHE (%w)", err)
	}
	return filepath.Join(dir, "trial"), nil
}

// Get returns a release from the cache. The first time, Maven downloads it, and progress gets a line
// about that. progress may be nil. Before 4.0 the jars include a ZooKeeper server.
func Get(version string, progress io.Writer) (*Release, error) {
	v, full, err := parse(version)
	if err != nil {
		return nil, err
	}
	dir, err := Fetch("kafka-"+full, artifacts(v, full), progress)
	if err != nil {
		return nil, fmt.Errorf("cannot get Kafka %s: %w; a folder with a distribution works without Maven", full, err)
	}
	return Open(dir)
}

// artifacts returns the broker, and the jars of a distribution that the broker's dependencies leave
// out.
func artifacts(v Version, full string) []string {
	scala := "2.11"
	switch {
	case v.AtLeast(2, 5):
		scala = "2.13"
	case v.AtLeast(1, 0):
		scala = "2.12"
	}
	all := []string{"org.apache.kafka:kafka_" + scala + ":" + full}
	switch {
	case v.AtLeast(4, 0):
		for _, name := range []string{"api", "core", "slf4j-impl", "1.2-api"} {
			all = append(all, "org.apache.logging.log4j:log4j-"+name+":2.25.1")
		}
		return append(all, "org.slf4j:slf4j-api:1.7.36")
	case v.AtLeast(3, 2):
		return append(all, "org.slf4j:slf4j-reload4j:1.7.36", "ch.qos.reload4j:reload4j:1.2.25")
	}
	// Old ZooKeeper servers need the JMX classes of Log4j, which reload4j has removed.
	return append(all, "org.slf4j:slf4j-log4j12:1.7.30", "log4j:log4j:1.2.17")
}

var (
	brokerJar = regexp.MustCompile(`^kafka_2\.[\d.]+-(0(?:\.\d+){3}|\d+\.\d+\.\d+).*\.jar$`)
	// otherJar matches the jars of a distribution that kafka-run-class.sh also leaves out.
	otherJar = regexp.MustCompile(`-(test|sources|src|scaladoc|javadoc)\.jar$`)
)

// Open returns the release in a folder: a distribution with libs/, or a folder of jars.
func Open(dir string) (*Release, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(filepath.Join(dir, "libs")); err == nil && info.IsDir() {
		dir = filepath.Join(dir, "libs")
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("%w: give the folder of an unpacked distribution of Kafka", err)
	}
	r := &Release{}
	var brokers []string
	for _, e := range entries {
		name := e.Name()
		if e.IsDir() || !strings.HasSuffix(name, ".jar") || otherJar.MatchString(name) {
			continue
		}
		r.Jars = append(r.Jars, filepath.Join(dir, name))
		if m := brokerJar.FindStringSubmatch(name); m != nil {
			brokers = append(brokers, name)
			if r.Version, err = ParseVersion(m[1]); err != nil {
				return nil, fmt.Errorf("%s: %w", filepath.Join(dir, name), err)
			}
		}
	}
	switch {
	case len(brokers) == 0:
		return nil, fmt.Errorf("%s has no broker jar such as kafka_2.13-4.4.0.jar: give the folder of an unpacked distribution of Kafka", dir)
	case len(brokers) > 1:
		return nil, fmt.Errorf("%s has several broker jars (%s): keep one release in a folder", dir, strings.Join(brokers, ", "))
	}
	r.Log4j2 = slices.ContainsFunc(r.Jars, func(jar string) bool { return strings.HasPrefix(filepath.Base(jar), "log4j-core-2") })
	return r, nil
}
