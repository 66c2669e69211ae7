package simtest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"trial/internal/escape"
	"trial/sim/cluster"
)

const planSuffix = ".plan"

// storeDir returns the folder of the test's stored failures, below that of its package.
func (r *runner) storeDir() string {
	var name strings.Builder
	for _, c := range r.name { // a subtest may have any name, and it must be one folder on every system
		if unicode.IsLetter(c) || unicode.IsDigit(c) || strings.ContainsRune("_-=", c) {
			name.WriteRune(c)
		} else if c == '/' {
			name.WriteByte('+')
		} else {
			fmt.Fprintf(&name, "%%%02X", c)
		}
	}
	const longest = 200 // file systems allow 255 bytes
	folder := name.String()
	if len(folder) > longest {
		folder = fmt.Sprintf("%s~%x", strings.ToValidUTF8(folder[:longest], ""), hashOf(folder))
	}
	if r.call > 1 {
		folder += fmt.Sprint(".", r.call)
	}
	return filepath.Join("testdata", "simtest", folder)
}

// storedInputs returns the failures that earlier runs have stored.
func (r *runner) storedInputs() (all []input) {
	files, _ := os.ReadDir(filepath.Join(firstDir, r.storeDir())) // most tests have none
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), planSuffix) || strings.HasPrefix(f.Name(), ".") {
			continue
		}
		in := input{name: f.Name(), final: true, stored: filepath.Join(r.storeDir(), f.Name())}
		in.attempt, in.err = r.readStored(filepath.Join(firstDir, in.stored))
		if in.err != nil {
			in.err = fmt.Errorf("a stored failure cannot run; correct or delete %s: %w", in.stored, in.err)
		}
		in.replay = seedVariable(in.plan.Seed) + " " + shrunkVariable(in.shrunkFrom(nil))
		all = append(all, in)
	}
	return all
}

// readStored returns the seed and the faults of a file in the cluster of today's Config, because the correction of a failure may
// have changed a topic or a config.
func (r *runner) readStored(file string) (attempt, error) {
	a, err := readPlan(file)
	if err != nil {
		return a, err
	}
	stored := a.plan.Faults
	a.plan, err = r.cfg.plan(a.plan.Seed)
	if err != nil {
		return a, err
	}
	a.plan.Faults, a.needs = stored, nil
	return a, a.plan.Validate()
}

// store writes a failure to testdata, unless it was expected or would not repeat.
func (r *runner) store(t *testing.T, in *input, o *outcome) {
	t.Helper()
	expected := r.cfg.WantFailure != "" || r.cfg.Mutant != ""
	if in.final || expected || r.seeds.pinned || r.fuzzing || !r.repeats() || o.endsTest() || strings.HasPrefix(o.key(), misuseKey) {
		return
	}
	a := in.attempt
	if len(a.skip) > 0 { // the corrected function may wait for the effects of its own faults
		a.skip = nil
		again := r.repeat(a, o.key())
		if again.key() != o.key() {
			a = in.attempt
		}
	}
	file := filepath.Join(r.storeDir(), cluster.SeedString(a.plan.Seed)+planSuffix)
	text := a.text(escape.Text(r.name + " has failed with this seed and these faults, and runs them first.\nThe cluster then comes from its Config."))
	err := os.MkdirAll(filepath.Join(firstDir, r.storeDir()), 0o777)
	err = cmp.Or(err, os.WriteFile(filepath.Join(firstDir, file), []byte(text), 0o666))
	if err != nil {
		t.Logf("the failure cannot be stored: %v", err)
		return
	}
	in.stored = file
}
