package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"trial/tools/release/pack"
)

// packageKinds are the values of -packages, and the directories of these packages.
var packageKinds = []string{"python", "npm", "maven", "ci"}

const defaultName = "trial-kafka"

func (r *release) nameFlags(f *flag.FlagSet) {
	f.StringVar(&r.names.Python, "python-name", defaultName, "`name` of the wheels")
	f.StringVar(&r.names.NPM, "npm-name", defaultName, "`name` of the npm package, such as @example/trial")
	f.StringVar(&r.names.MavenGroup, "maven-group", "", "`group` of the Maven artifacts (default: from -module, as in test.example.kafka.trial)")
	f.StringVar(&r.names.Homepage, "homepage", "", "`URL` of the project in the packages (default: from -module)")
	f.StringVar(&r.names.Downloads, "downloads", "", "`URL` from which CI jobs get the archives (default: HOMEPAGE/releases/download/VERSION)")
}

// nameAfterModule completes the names of a release that will be published.
func (r *release) nameAfterModule() {
	address, _, _ := module.SplitPathVersion(r.module)
	address = strings.TrimSuffix(address, ".git")
	parts := strings.Split(strings.ReplaceAll(address, "~", ""), "/")
	host := strings.Split(parts[0], ".")
	slices.Reverse(host)
	r.names.MavenGroup = cmp.Or(r.names.MavenGroup, strings.Join(append(host, parts[1:]...), "."))
	r.names.Homepage = cmp.Or(r.names.Homepage, "https://"+address)
	r.names.Downloads = cmp.Or(r.names.Downloads, strings.TrimSuffix(r.names.Homepage, "/")+"/releases/download/"+r.version)
}

// choosePackages reads -packages. It looks for Maven now, because the builds before its turn take minutes.
func (r *release) choosePackages(list string) error {
	if list == "none" {
		return nil
	}
	r.packages = strings.Split(cmp.Or(list, strings.Join(packageKinds, ",")), ",")
	for _, kind := range r.packages {
		if !slices.Contains(packageKinds, kind) {
			return fmt.Errorf("-packages %q: known are %s, and none", kind, strings.Join(packageKinds, ", "))
		}
	}
	maven := slices.Index(r.packages, "maven")
	_, missing := exec.LookPath("mvn")
	switch {
	case maven < 0 || missing == nil || len(r.platforms) == 0:
	case r.local && list == "":
		fmt.Fprintln(r.log, "release: mvn is not in the PATH, so there will be no package for Java")
		r.packages = slices.Delete(r.packages, maven, maven+1)
	default:
		return errors.New("the package for Java needs mvn and a JDK: install them, or write -packages python,npm,ci")
	}
	return r.names.Check()
}

// writePackages writes the archives and the chosen packages.
func (r *release) writePackages(stdout io.Writer, content *pack.Release) error {
	content.Names, content.Version, content.Local = r.names, r.version, r.local
	dir := filepath.Join(r.dir, "archives")
	archives, err := content.WriteArchives(dir)
	if err != nil {
		return err
	}
	fmt.Fprintf(stdout, "archives of simrun:   %s (%s)\n", dir, platformList(r.platforms, ", "))
	writers := map[string]func(dir string) error{
		"python": content.WriteWheels,
		"npm":    content.WriteNPM,
		"maven":  content.WriteMaven,
		"ci":     func(dir string) error { return content.WriteCI(dir, archives) },
	}
	for _, kind := range r.packages {
		dir = filepath.Join(r.dir, kind)
		err = writers[kind](dir)
		if err != nil {
			return err
		}
		fmt.Fprintf(stdout, "%-21s %s\n", "packages for "+kind+":", dir)
	}
	return nil
}
