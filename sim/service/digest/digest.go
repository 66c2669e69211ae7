// Package digest (internal) records what a trial has run, so that the shards of a trial can be compared.
//
// # Invariants
//
//   - the path of a checkout and the time of a build are no difference
//   - a file of the project counts only if a shard has read it
//
// Not here: which settings a trial has (spec), and the verdict of shards (shard).
package digest

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// Sum has the checksums of the forms of one thing, with spaces between them. The last form depends least on the computer.
// It is "" for a thing whose content is not recorded.
type Sum string

// SumOf returns the Sum of some forms.
func SumOf(forms ...string) Sum {
	sums := xslices.Map(forms, func(text string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(text))) })
	return Sum(strings.Join(slices.Compact(sums), " "))
}

func (s Sum) forms() []string { return strings.Fields(string(s)) }

// Short keeps so many digits of each checksum. A few digits show most changes, and cannot confirm the guess of a secret.
func (s Sum) Short(digits int) Sum {
	return Sum(strings.Join(xslices.Map(s.forms(), func(sum string) string { return sum[:min(digits, len(sum))] }), " "))
}

// matches reports whether two things have a form in common.
func (s Sum) matches(other Sum) bool {
	return s == "" || other == "" || slices.ContainsFunc(s.forms(), func(a string) bool {
		return slices.ContainsFunc(other.forms(), func(b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) })
	})
}

// VersionOfTrial is the name of that setting in a Digest.
const VersionOfTrial = "the version of Trial"

// Digest has checksums, by names that a message can show.
type Digest struct {
	// Given has what each shard of a trial knows before its runs: settings, and the sources of Go packages.
	Given map[string]Sum `json:"given"`
	// Read has what runs have read or shown. That depends on their faults.
	Read map[string]Sum `json:"read"`
	// Nearby has files of the project, because another shard may read them. A folder has an entry NAME/ if all its files have one.
	Nearby map[string]Sum `json:"nearby,omitempty"`
}

// Differences returns the names of all that differs, sorted.
func (d *Digest) Differences(other *Digest) []string {
	return xslices.Union(d.changedIn(other), other.changedIn(d))
}

func (d *Digest) changedIn(other *Digest) (names []string) {
	for name, sum := range d.Given {
		if theirs, has := other.Given[name]; !has || !sum.matches(theirs) {
			names = append(names, name)
		}
	}
	for name, sum := range d.Read {
		_, isInProject := d.Nearby[name]
		if isInProject && other.lacks(name) || !sum.matches(cmp.Or(other.Read[name], other.Nearby[name])) {
			names = append(names, name)
		}
	}
	return names
}

// lacks reports whether a file is certainly absent: its folder was listed, and the file was not in it.
func (d *Digest) lacks(name string) bool {
	_, isListed := d.Nearby[path.Dir(name)+"/"]
	_, exists := d.Nearby[name]
	return isListed && !exists
}

// Checksum returns a single checksum over Given and Read.
func (d *Digest) Checksum() string {
	h := sha256.New()
	for _, sums := range []map[string]Sum{d.Given, d.Read} {
		for _, name := range slices.Sorted(maps.Keys(sums)) {
			forms := sums[name].forms()
			fmt.Fprintln(h, name, forms[max(len(forms)-1, 0):])
		}
	}
	return fmt.Sprintf("%.4x", h.Sum(nil))
}
