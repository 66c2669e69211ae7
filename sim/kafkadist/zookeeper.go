package kafkadist

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// GetZooKeeper returns a release of Apache ZooKeeper. The name is a version, which Maven downloads once, or a folder:
// a distribution with lib/, or a folder of jars.
func GetZooKeeper(name string, progress io.Writer) (*Release, error) {
	v, err := ParseVersion(name)
	if err != nil {
		return openZooKeeper(name)
	}
	if !v.AtLeast(3, 4) {
		return nil, fmt.Errorf("release %v of ZooKeeper is too old; choose 3.4.0 or later", v)
	}
	// The server needs the last two, but leaves them to its distribution.
	artifacts := []string{"org.apache.zookeeper:zookeeper:" + v.String(), "org.slf4j:slf4j-api:1.7.30", "org.slf4j:slf4j-log4j12:1.7.30", "log4j:log4j:1.2.17",
		"io.dropwizard.metrics:metrics-core:4.1.12.1", "org.xerial.snappy:snappy-java:1.1.10.5"}
	dir, err := Fetch("zookeeper-"+v.String(), artifacts, progress)
	if err != nil {
		return nil, fmt.Errorf("cannot get ZooKeeper %v: %w; a folder with a distribution works without Maven", v, err)
	}
	return openZooKeeper(dir)
}

var serverJar = regexp.MustCompile(`^zookeeper-(\d+\.\d+\.\d+)(-SNAPSHOT)?\.jar$`)

func openZooKeeper(name string) (*Release, error) {
	dir, err := filepath.Abs(name)
	if err != nil {
		return nil, err
	}
	r, servers := &Release{}, 0
	for _, folder := range []string{dir, filepath.Join(dir, "lib")} {
		entries, _ := os.ReadDir(folder) // a folder that cannot be read has no server
		for _, e := range entries {
			if strings.HasSuffix(e.Name(), ".jar") && !otherJar.MatchString(e.Name()) {
				r.Jars = append(r.Jars, filepath.Join(folder, e.Name()))
			}
			if m := serverJar.FindStringSubmatch(e.Name()); m != nil {
				r.Version, err = ParseVersion(m[1])
				servers++
			}
		}
	}
	if name == "" || servers != 1 || err != nil {
		return nil, fmt.Errorf("%q is neither a version of ZooKeeper, such as 3.9.2, nor a folder with one jar such as zookeeper-3.9.2.jar", name)
	}
	return r, nil
}

// ZooKeeperJDK is Release.JDK for a release of ZooKeeper.
func ZooKeeperJDK() (JDK, error) { return firstJDK("ZooKeeper", jdkRange{8, 0, 17}, javaPrograms()) }
