package spec

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"trial/internal/text/secret"
)

// NotRecorded stands in a record for what may be a secret, because a checksum confirms a guess.
const NotRecorded = "not recorded"

// Checksum returns a short checksum of all that a reader has.
func Checksum(r io.Reader) string {
	h := sha256.New()
	if _, err := io.Copy(h, r); err != nil {
		return "unreadable"
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:8])
}

// RecordVariables returns the checksums of the variables, as a record of this format has them.
func (s *Spec) RecordVariables(format int) map[string]string {
	sums, all := map[string]string{}, s.inherited()
	if format > 1 {
		all = append(slices.Clone(s.variables.ofFiles), all...)
		for _, v := range s.Services {
			all = append(all, v.Env...)
			for _, x := range cmp.Or(v.Previous, &Service{}).ownEnv {
				all = append(all, "previous."+x)
			}
		}
	}
	declared := s.declaredSecrets()
	for _, v := range all {
		name, value, _ := strings.Cut(v, "=")
		sums[name] = Checksum(strings.NewReader(value))[:4]
		if format > 1 && (secret.Classify(name, value) != secret.Plain || s.Redaction.Text(value) != value || slices.Contains(declared, v)) {
			sums[name] = NotRecorded
		}
	}
	return sums
}

// RecordFile returns "" for a file that cannot be opened.
func (s *Spec) RecordFile(name string) string {
	f, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	if s.hasVariables(name) {
		return NotRecorded
	}
	return Checksum(f)
}

// ImageRecord identifies the image of a service.
type ImageRecord struct {
	Name string `json:"name,omitempty"`
	// ID is the digest of the configuration, and Digest that of the manifest in a registry.
	ID     string `json:"id"`
	Digest string `json:"digest,omitempty"`
}

// RecordImages returns the images by service.
func (s *Spec) RecordImages() map[string]ImageRecord {
	images := map[string]ImageRecord{}
	for _, v := range s.withImages() {
		c := v.Container
		images[v.ReleaseName()] = ImageRecord{Name: c.Image, ID: c.image.ID, Digest: c.image.Digest}
	}
	return images
}

// inherited returns the variables of this process on which a run depends.
func (s *Spec) inherited() []string {
	if n := len(s.withImages()); n > 0 && n == len(s.releases())+len(s.loadImages()) && !slices.ContainsFunc(s.Loads, (*Load).inherits) {
		return nil
	}
	return s.Inherited()
}

// WriteInputs writes all of the spec that a run depends on before its faults.
func (s *Spec) WriteInputs(h io.Writer) error {
	fmt.Fprintf(h, "%q %#v %v\n", s.inherited(), s.Schemas, s.RecordImages())
	for _, l := range s.LoadsAndSteps() {
		fmt.Fprintf(h, "%#v\n", l.Templates)
		for _, f := range l.formats() {
			f.writeText(h)
		}
	}
	for _, t := range s.Topics {
		t.KeyFormat.writeText(h)
		t.ValueFormat.writeText(h)
	}
	for _, v := range s.releases() {
		fmt.Fprintf(h, "%q\n", withVariables(slices.Concat(v.Command, v.HealthCommand), nil))
	}
	return json.NewEncoder(h).Encode(s.WithoutFaults())
}

// WithoutFaults returns what a search and the replay of one of its runs have in common.
func (s *Spec) WithoutFaults() *Spec {
	calm := *s
	calm.Faults, calm.FaultsPlace, calm.Rounds, calm.Situations, calm.SituationsPlace, calm.Notes = "", "", 0, nil, "", nil
	calm.Kinds, calm.Schedule, calm.Brief = nil, nil, false
	return &calm
}

// CompareImages returns a sentence for each service whose image has changed.
func CompareImages(was, now map[string]ImageRecord) (lines []string) {
	for _, service := range slices.Sorted(maps.Keys(was)) {
		old := was[service]
		if old.ID == now[service].ID {
			continue
		}
		line := fmt.Sprintf("the image of %s was %.19s, and is %.19s", service, old.ID, cmp.Or(now[service].ID, "none"))
		if name, _, _ := strings.Cut(old.Name, "@"); old.Digest != "" {
			line += fmt.Sprintf("; the recorded one is %s@%s", name, old.Digest)
		}
		lines = append(lines, line)
	}
	return lines
}

func (f *Format) writeText(h io.Writer) {
	if f.schema != nil {
		fmt.Fprintf(h, "%q\n", f.schema.Text())
	}
}
