package pack

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	separators = regexp.MustCompile(`[-_.]+`)
	preRelease = regexp.MustCompile(`^(alpha|beta|rc|dev)\.?(0|[1-9]\d*)$`)
	anyLinux   = regexp.MustCompile(`^manylinux_\d+_\d+(\w+)\..*`)
)

// pythonVersion returns a version in the form of PEP 440. A pre-release that Python has no word for becomes a local version.
func pythonVersion(number string) string {
	base, pre, found := strings.Cut(number, "-")
	if !found {
		return base
	}
	if m := preRelease.FindStringSubmatch(pre); m != nil {
		return base + map[string]string{"alpha": "a", "beta": "b", "rc": "rc", "dev": ".dev"}[m[1]] + m[2]
	}
	return base + ".dev0+" + strings.Trim(separators.ReplaceAllString(strings.ToLower(pre), "."), ".")
}

// WriteWheels writes a wheel for each program. Installers put its simrun beside the interpreter.
func (r *Release) WriteWheels(dir string) error {
	modules, err := read(r.Source, "python", "trial_kafka/*.py", "trial_kafka/py.typed")
	if err != nil {
		return err
	}
	for _, p := range r.Programs {
		wheel, err := r.wheel(p, modules)
		if err == nil {
			err = save(dir, wheel)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *Release) wheel(p Program, modules []File) (File, error) {
	stem := separators.ReplaceAllString(strings.ToLower(r.Python), "_") + "-" + pythonVersion(r.number())
	tags := p.wheel
	if r.Local {
		tags = anyLinux.ReplaceAllString(tags, "linux$1")
	}
	format := "Wheel-Version: 1.0\nGenerator: trial\nRoot-Is-Purelib: false\n"
	for tag := range strings.SplitSeq(tags, ".") {
		format += "Tag: py3-none-" + tag + "\n"
	}
	info := stem + ".dist-info"
	files := slices.Concat(
		modules,
		below(stem+".data/scripts", p.file()),
		below(info+"/licenses", p.Licenses...),
		below(info, text("METADATA", r.metadata()), text("WHEEL", format), text("entry_points.txt", "[pytest11]\ntrial_kafka = trial_kafka.plugin\n")),
	)
	return r.archive(stem+"-py3-none-"+tags+".whl", writeZip, append(files, record(info+"/RECORD", files)))
}

func (r *Release) metadata() string {
	lines := []string{
		"Metadata-Version: 2.1",
		"Name: " + r.Python,
		"Version: " + pythonVersion(r.number()),
		"Summary: " + summary,
		"License: " + license,
		"Classifier: Framework :: Pytest",
		"Requires-Python: >=3.15",
		"Description-Content-Type: text/markdown",
	}
	if r.Homepage != "" {
		lines = append(lines, "Project-URL: Homepage, "+r.Homepage)
	}
	return strings.Join(lines, "\n") + "\n\n" + r.readme()
}

// record returns the file of a wheel that lists all others.
func record(name string, files []File) File {
	var b strings.Builder
	for _, f := range files {
		sum := sha256.Sum256(f.Data)
		fmt.Fprintf(&b, "%s,sha256=%s,%d\n", f.Path, base64.RawURLEncoding.EncodeToString(sum[:]), len(f.Data))
	}
	return text(name, b.String()+name+",,\n")
}
