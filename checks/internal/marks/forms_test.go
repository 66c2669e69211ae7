package marks

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const seedsDir = "../../../seeds/"

// form is one way in which a loss case R, S or T arises. The checkers excuse it because Kafka behaves so, which only a
// run on Kafka can confirm.
type form struct {
	name string
	// plan is in seeds/kafka. tests/platforms/kafka runs it on Apache Kafka, and package seeds runs those named loss-* on
	// Trial's broker. It is empty if the form follows only from Kafka's source.
	plan   string
	alarms []string // the plans in seeds/checkers of the false alarms that it explains
}

// maxUnconfirmed counts the forms without a plan for both engines. It may only decrease.
const maxUnconfirmed = 5

var forms = []form{
	{"R: records for a deleted topic reach the new one", "loss-r", []string{"retention-of-records-for-a-deleted-topic"}},
	{"R: a group loses its offsets, and a member keeps its position", "loss-r-old-position", nil},
	{"S: a crash before the checkpoint", "loss-s", []string{"group-starts-after-restored-records"}},
	{"S: a crash before the request", "loss-s-crash-before-the-request", nil},
	{"S: a follower misses the deletion", "loss-s-missed-deletion", nil},
	{"S: an offset reset moves a member back to restored records", "loss-s-offset-reset", []string{"member-is-reset-to-restored-records"}},
	{"S: a crash restores divergent records", "loss-s-divergent-after-a-crash", []string{
		"divergent-records-below-the-log-start-return", "follower-yields-to-restored-records", "follower-of-a-leader-with-restored-records",
	}},
	{"S: a divergent follower is elected after retention", "loss-s-divergent-after-retention", []string{"divergent-follower-of-an-emptied-log-is-elected"}},
	{"T: the partition has no leader", "loss-t", []string{"omitted-marker-in-compacted-topic"}},
	{"T: __consumer_offsets has no leader", "loss-t-offsets", []string{"offsets-without-a-marker", "keeper-commits-without-a-marker"}},
	{"T: a verified batch follows the omitted marker", "loss-t-verified-batch", []string{"verified-batch-follows-an-omitted-marker"}},
	{"T: retention deletes the open transaction", "loss-t-retention", []string{"retention-deletes-an-unmarked-transaction"}},
	{"T: a follower misses a compacted marker", "loss-t-compacted-marker", []string{"follower-misses-a-compacted-abort-marker"}},

	// Kafka has this form after any such crash. Trial's broker has it only after compaction, so each engine has its own plan.
	{"S: restored records lack their leader epochs", "restored-records-lack-their-epochs", []string{"restored-leader-epoch-starts-late"}},

	// These excuse only rules that aren't checked on Kafka (T4, T6 and W17), so a run there can't report them.
	{"R: an isolated leader commits a marker in a deleted partition", "", []string{"marker-is-committed-in-a-deleted-partition"}},
	{"S: a crash restores a record without its tombstone", "", []string{"tombstone-below-the-log-start"}},
	{"T: the omitted marker arrives late from an earlier coordinator", "", []string{"omitted-marker-arrives-late"}},
	{"T: a leader that missed a marker skips verification", "", []string{"leader-without-a-marker-does-not-verify"}},
}

func TestEachFormHasAPlanForBothEngines(t *testing.T) {
	var unconfirmed []string
	for _, f := range forms {
		if !strings.HasPrefix(f.plan, "loss-") {
			unconfirmed = append(unconfirmed, f.name)
		}
		if f.plan == "" {
			continue
		}
		text := readPlan(t, seedsDir+"kafka/"+f.plan+".plan")
		if !regexp.MustCompile(`(?m)^# (loses|waives) ` + f.name[:1] + `\b`).MatchString(text) {
			t.Errorf("%s: the plan %s doesn't require this loss case", f.name, f.plan)
		}
	}
	if len(unconfirmed) != maxUnconfirmed {
		t.Errorf("want %d forms without a plan seeds/kafka/loss-*, have %q. Add the plan, and never raise the number", maxUnconfirmed, unconfirmed)
	}
}

// A new exception comes with the stored plan of its false alarm.
func TestEachExceptionBelongsToAForm(t *testing.T) {
	paths, _ := filepath.Glob(seedsDir + "checkers/*.plan")
	if len(paths) == 0 {
		t.Fatal("found no plans")
	}
	namesCase := regexp.MustCompile(`(?m)^#.*\b([Cc]ase|loses) [RST]\b`)
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".plan")
		if namesCase.MatchString(readPlan(t, path)) && !slices.ContainsFunc(forms, func(f form) bool { return slices.Contains(f.alarms, name) }) {
			t.Errorf("seeds/checkers/%s.plan names case R, S or T, but no form lists it", name)
		}
	}
}

func readPlan(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
