package spec

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/file/textfile"
	"trial/internal/text/secret"
	"trial/sim/kafkadist"
	"trial/sim/linux/supervisor"
	"trial/sim/service/digest"
)

// NewDigest returns a recorder with all that a complete spec gives to its runs. outputs are the absolute paths that the trial writes.
func (s *Spec) NewDigest(outputs []string) *digest.Recorder {
	dir, _ := filepath.Abs(s.Dir)
	p := digest.Project{Dir: dir, Root: RepositoryOf(dir), Ignored: slices.Clone(outputs), IsSecret: s.hasVariables}
	if p.Root == "" {
		p.Root = dir
	}
	if cache, err := kafkadist.CacheDir(); err == nil {
		p.Ignored = append(p.Ignored, cache)
	}
	r := digest.New(p)
	s.digestFields(r, "the trial", s)
	for _, v := range append(s.releases(), s.loadImages()...) {
		s.digestService(r, v)
	}
	for i, l := range s.Loads {
		s.digestVariables(r, fmt.Sprint("load ", i+1), l.Env)
	}
	for _, name := range slices.Concat(s.Inputs(), s.ComposeFiles) {
		name, _ = filepath.Abs(name)
		r.AddFiles(name)
	}
	return r
}

// hasVariables reports whether a file has variables, which may be secrets.
func (s *Spec) hasVariables(file string) bool {
	return strings.HasPrefix(filepath.Base(file), ".env") || slices.Contains(s.variables.files, file)
}

func (s *Spec) digestService(r *digest.Recorder, v *Service) {
	name, plain := v.ReleaseName(), *v
	plain.Command = xslices.Map(v.Command, func(word string) string { return withArguments(r, word) })
	s.digestFields(r, name, &plain)
	s.digestVariables(r, name, slices.Concat(v.ImageVariables(), v.Env))
	if c := v.Container; c != nil {
		s.digestFields(r, "the container of "+name, c)
		for _, t := range c.Texts {
			r.Given[t.Target+" of "+name] = digest.SumOf(s.Hide(t.Content)).Short(doubtfulDigits)
		}
	}
	if v.built == nil {
		return
	}
	sources, err := v.built.from.Sources(context.Background())
	if err != nil { // the program stands for its sources
		r.Given["the program of "+name] = r.File(v.built.plain[0])
		return
	}
	r.Set("Go's settings of "+name, sources.Settings)
	for module, version := range sources.Modules {
		r.Set("the module "+module+" of "+name, version)
	}
	for source, file := range sources.Files {
		r.Given[source+" of "+name] = r.File(file)
	}
}

// withArguments replaces Java's @FILE by the arguments in that file. Its name may depend on the paths in it.
func withArguments(r *digest.Recorder, word string) string {
	file, isFile := strings.CutPrefix(word, "@")
	if !isFile || !filepath.IsAbs(file) {
		return word
	} else if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return word
	}
	text, err := textfile.ReadText(file, "a file of arguments", textfile.MiB)
	if err != nil {
		return word
	}
	r.Ignore(file)
	return text
}

// doubtfulDigits is the length of the checksum of a value that may be a secret.
const doubtfulDigits = 2

// digestVariables leaves out the values of secrets. Each job of a CI may have its own.
func (s *Spec) digestVariables(r *digest.Recorder, of string, env []string) {
	declared := s.declaredSecrets()
	for _, v := range env {
		name, value, _ := strings.Cut(v, "=")
		key := "the variable " + name + " of " + of
		switch kind := secret.Classify(name, value); {
		case kind == secret.Secret || s.Hide(value) != value || slices.Contains(declared, v):
			r.Given[key] = ""
		case kind == secret.Doubtful:
			r.Given[key] = r.Text(key, value).Short(doubtfulDigits)
		default:
			r.Set(key, value)
		}
	}
}

// notDigested are the fields that only say where something comes from, that have secrets, or whose content is recorded in another way.
var notDigested = strings.Fields("Place FaultsPlace SituationsPlace EnginePlace Notes Doubts ComposeFiles Users " +
	"Services Previous In Container Image Build Texts Env Templates")

var wordStart = regexp.MustCompile(`([a-z])([A-Z])`)

// digestFields adds each exported field of a struct as a setting. So a new field counts without a change here.
func (s *Spec) digestFields(r *digest.Recorder, of string, value any) {
	var fields map[string]any
	text, _ := json.Marshal(value) // WriteInputs needs a spec that JSON can encode, too
	_ = json.Unmarshal(s.Redaction.JSON(text), &fields)
	dropFields(fields)
	for field, x := range fields {
		r.Set("the "+strings.ToLower(wordStart.ReplaceAllString(field, "$1 $2"))+" of "+of, fmt.Sprint(x))
	}
}

func dropFields(value any) {
	switch x := value.(type) {
	case []any:
		for _, item := range x {
			dropFields(item)
		}
	case map[string]any:
		for name, field := range x {
			if slices.Contains(notDigested, name) {
				delete(x, name)
			} else {
				dropFields(field)
			}
		}
	}
}

// DigestFiles adds the files that runs have read, which must be sorted. Those of images count by their content, because
// two builds give an image two ids.
func (s *Spec) DigestFiles(r *digest.Recorder, read []string) {
	r.AddFiles(read...)
	for _, file := range xslices.Filter(read, s.hasVariables) {
		values, _ := new(variables).readFile(file, true, func(string) (string, bool) { return "", false }) // it may have another format
		ofFile := xslices.Filter(assignments(values), func(v string) bool {
			name, value, _ := strings.Cut(v, "=")
			return secret.Classify(name, value) != secret.Secret
		})
		r.AddText(file, strings.Join(ofFile, "\n"), doubtfulDigits)
	}
	for _, v := range s.withImages() {
		contents := map[string]string{}
		listContents(contents, "/", v.Container.image.Files)
		for name, content := range contents {
			if _, isRead := slices.BinarySearch(read, content); !isRead || name == "/etc/shadow" || s.hasVariables(name) {
				continue
			}
			name = digest.SourceOf(name)
			if key := v.ReleaseName() + ":" + name; r.Read[key] == "" {
				r.AddAs(contents[name], key)
			}
		}
	}
}

// listContents finds the files of this computer that hold the files of an image.
func listContents(contents map[string]string, name string, f *supervisor.RootFile) {
	if f.Content != "" {
		contents[name] = f.Content
	}
	for base, entry := range f.Entries {
		listContents(contents, path.Join(name, base), entry)
	}
}
