package explain

import (
	"regexp"
	"testing"

	"trial/clock"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
	"trial/tools/mutants/catalog"
)

// The explanation of a planted bug names its cause.
func TestExplanationsNameTheCauseOfMutants(t *testing.T) {
	for mutant, cause := range map[string]string{
		"CTL-01": `only n\d of the voters .* have the record durably`,
		"CTL-09": `applied metadata records up to offset \d+, but only the records below offset \d+ are committed`,
		"GRP-07": `without a member id; n\d answered: generation 1`,
		"OFF-09": `confirmed offsets that only it had`,
		"REP-25": `returned the records up to offset \d+ to c\d, but its high watermark was`,
		"TXN-02": `with the old producer epoch \d+`,
		"TXN-08": `does not list the aborted transaction of c\d+`,
	} {
		t.Run(mutant, func(t *testing.T) {
			t.Parallel()
			q, err := catalog.Find(mutant)
			if err != nil {
				t.Fatal(err)
			}
			for seed := uint64(1); seed < 20; seed++ {
				o := scenario.Options{Scenario: q.Scenario, Mode: scenario.GenericMode(seed), Mutant: q.ID, For: 3 * clock.Second}
				p, err := scenario.Draw(seed, o)
				if err != nil {
					t.Fatal(err)
				}
				r := recording.Run(p)
				if !q.Counts(r.Result.First()) {
					continue
				}
				s := Verdict(r)
				text := s.Headline
				for _, x := range s.Steps {
					text += "\n" + x.Text
				}
				if !regexp.MustCompile(cause).MatchString(text) {
					t.Errorf("seed %d:\n%s", seed, s.Text())
				}
				return
			}
			t.Error("no seed detects the mutant")
		})
	}
}
