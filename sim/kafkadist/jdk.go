package kafkadist

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// JDK is an installation of Java.
type JDK struct {
	Java  string // the java program: absolute, with links resolved
	Major int    // 8, 11, 17, ...
}

// jdkRange is the JDKs that can run a release, and the one to install. A newest of 0 is no limit.
type jdkRange struct{ oldest, newest, advised int }

func jdksFor(v Version) jdkRange {
	switch {
	case v.AtLeast(4, 0):
		return jdkRange{17, 0, 17}
	case v.AtLeast(3, 0):
		return jdkRange{8, 22, 17} // SASL calls Subject.getSubject, which fails from 23
	case v.AtLeast(2, 1):
		return jdkRange{8, 13, 8} // old ZooKeeper clients cannot resolve addresses from 14
	}
	return jdkRange{8, 8, 8}
}

func (r jdkRange) has(major int) bool {
	return major >= r.oldest && (r.newest == 0 || major <= r.newest)
}

func (r jdkRange) String() string {
	switch r.newest {
	case 0:
		return fmt.Sprintf("JDK %d or later", r.oldest)
	case r.oldest:
		return fmt.Sprintf("JDK %d", r.oldest)
	}
	return fmt.Sprintf("JDK %d to %d", r.oldest, r.newest)
}

// JDK returns the first JDK that can run the release. It looks in TRIAL_JAVA_HOME, JAVA_HOME, PATH,
// the usual places of installers, and the folders jdk* of CacheDir.
func (r *Release) JDK() (JDK, error) { return chooseJDK(r.Version, javaPrograms()) }

func chooseJDK(v Version, programs []string) (JDK, error) {
	return firstJDK(fmt.Sprintf("release %v of Kafka", v), jdksFor(v), programs)
}

func firstJDK(software string, want jdkRange, programs []string) (JDK, error) {
	var found []string
	seen := map[string]bool{}
	for _, program := range programs {
		java, err := resolve(program)
		if err != nil || seen[java] {
			continue
		}
		seen[java] = true
		switch major := majorOf(java); {
		case want.has(major):
			return JDK{java, major}, nil
		case major == 0:
			found = append(found, "an unknown version at "+java)
		default:
			found = append(found, fmt.Sprintf("JDK %d at %s", major, java))
		}
	}
	advice := "Set TRIAL_JAVA_HOME to the folder of one"
	if cache, err := CacheDir(); err == nil {
		advice += fmt.Sprintf(", or install one: micromamba create -c conda-forge -p %s%d openjdk=%[2]d", filepath.Join(cache, "jdk"), want.advised)
	}
	return JDK{}, fmt.Errorf("%s needs %v; found %s. %s", software, want, cmp.Or(strings.Join(found, ", "), "no JDK"), advice)
}

// resolve returns the absolute path of a program, with symbolic links resolved.
func resolve(program string) (string, error) {
	path, err := exec.LookPath(program)
	if err != nil {
		return "", err
	}
	if path, err = filepath.Abs(path); err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}

// javaPrograms returns the places where java may be, in the order of preference.
func javaPrograms() []string {
	var programs []string
	add := func(homes ...string) {
		for _, home := range homes {
			if home != "" {
				programs = append(programs, filepath.Join(home, "bin", "java"))
			}
		}
	}
	add(os.Getenv("TRIAL_JAVA_HOME"), os.Getenv("JAVA_HOME"))
	programs = append(programs, "java")
	home, _ := os.UserHomeDir()
	cache, _ := CacheDir()
	for _, place := range []struct{ root, pattern string }{
		{"/usr/lib/jvm", "*"}, {"/usr/lib64/jvm", "*"}, {"/usr/java", "*"}, {"/opt/java", "*"},
		{"/Library/Java/JavaVirtualMachines", "*/Contents/Home"},
		{os.Getenv("SDKMAN_DIR"), "candidates/java/*"}, {home, ".sdkman/candidates/java/*"}, {home, ".jdks/*"},
		{os.Getenv("MAMBA_ROOT_PREFIX"), "envs/*"}, {home, "*conda*/envs/*"}, {home, "*mamba*/envs/*"},
		{home, "miniforge*/envs/*"}, {home, ".local/share/mamba/envs/*"}, {"/opt/conda", "envs/*"},
		{cache, "jdk*"},
	} {
		if place.root != "" {
			homes, _ := filepath.Glob(filepath.Join(place.root, place.pattern))
			add(homes...)
		}
	}
	return programs
}

// javaVersion matches the version in a release file and in the output of java. JDK 8 is "1.8".
var javaVersion = regexp.MustCompile(`(?:JAVA_VERSION=| version )"(?:1\.)?(\d+)`)

// majorOf returns the major version of a java program, or 0.
func majorOf(java string) int {
	home := filepath.Dir(filepath.Dir(java))
	if filepath.Base(home) == "jre" {
		home = filepath.Dir(home)
	}
	text, _ := os.ReadFile(filepath.Join(home, "release"))
	if !javaVersion.Match(text) {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		cmd := exec.CommandContext(ctx, java, "-fullversion") // unlike -version, it starts no JVM
		cmd.WaitDelay = time.Second
		text, _ = cmd.CombinedOutput()
	}
	m := javaVersion.FindSubmatch(text)
	if m == nil {
		return 0
	}
	major, _ := strconv.Atoi(string(m[1]))
	return major
}
