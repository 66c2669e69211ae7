// Package pack (internal) puts simrun into archives, and with the sources in the directory packages into wheels, npm packages, Maven
// artifacts and files for CI.
//
// # Invariants
//
//   - the same Release gives the same bytes; the classes for Java also depend on the JDK
//   - only the classes need a tool of another language
//
// Not here: the build of simrun (tools/release/binary), signatures and the upload.
package pack

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"time"
)

const (
	summary = "Test a service beside a simulated Kafka cluster under faults, or against a light broker"
	license = "Apache-2.0"
)

// Names are the choices of a publisher.
type Names struct {
	Python, NPM, MavenGroup string
	Homepage                string // "" for none
	Downloads               string // the address of the directory with the archives
}

// Check rejects what a registry would, and what would need quotes in the files.
func (n Names) Check() error {
	const address = `(https?|file)://[\w.~:/%+@=,-]+`
	for _, c := range []struct{ what, value, form, example string }{
		{"name for Python", n.Python, `[A-Za-z0-9]([\w.-]*[A-Za-z0-9])?`, "trial-kafka"},
		{"name for npm", n.NPM, `(@[a-z0-9][a-z0-9._-]*/)?[a-z0-9][a-z0-9._-]*`, "@example/trial"},
		{"group for Maven", n.MavenGroup, `[\w-]+(\.[\w-]+)*`, "com.example.trial"},
		{"home page", n.Homepage, `|` + address, "https://example.test/trial"},
		{"address of archives", n.Downloads, address, "https://example.test/downloads"},
	} {
		if !regexp.MustCompile(`^(` + c.form + `)$`).MatchString(c.value) {
			return fmt.Errorf("%q is no %s; write one such as %s", c.value, c.what, c.example)
		}
	}
	return nil
}

// Release is all that the packages are made from.
type Release struct {
	Names
	Version  string    // as in v0.2.0
	Time     time.Time // of all files
	Source   fs.FS     // the directory packages
	Programs []Program // at least one
	// Local says that the programs are only for this machine, because they may need its C library.
	Local bool
}

// Program is simrun for one platform.
type Program struct {
	Platform
	Binary   []byte
	Licenses []File
}

func (p Program) file() File {
	if p.OS == "windows" {
		return File{"simrun.exe", p.Binary, true}
	}
	return File{"simrun", p.Binary, true}
}

// number returns the version as npm and Maven write it.
func (r *Release) number() string { return strings.TrimPrefix(r.Version, "v") }

// readme returns the text for the page of a package in its registry.
func (r *Release) readme() string {
	text := "# Trial\n\n" + summary + ".\n\nThe manual is `docs/guide/ci.md` in Trial's repository"
	if r.Homepage != "" {
		text += ", <" + r.Homepage + ">"
	}
	return text + ".\n"
}
