package client_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kversion"

	"trial/client/workload"
)

func TestVersionsAreThoseOfTheReleases(t *testing.T) {
	for i, known := range []*kversion.Versions{kversion.V2_1_0(), kversion.V2_5_0(), kversion.V3_0_0(), kversion.V3_6_0(), kversion.V3_9_0()} {
		limits := workload.VersionsOf(workload.Releases[i])
		if len(limits) != 17 { // from Produce to TxnOffsetCommit
			t.Fatalf("release %d has %d limits", workload.Releases[i], len(limits))
		}
		for _, l := range limits {
			if want, _ := known.LookupMaxKeyVersion(l.Key); l.Max != want {
				t.Errorf("release %d, API key %d: version %d, want %d", workload.Releases[i], l.Key, l.Max, want)
			}
		}
	}
}

func TestAReleaseMustSupportTheOtherSettings(t *testing.T) {
	for text, want := range map[string]string{
		"producer release=21":                 "",
		"worker static=1 release=36":          "",
		"producer release=22":                 "known are [21 25 30 36 39]",
		"lister release=25":                   "need 30 or later",
		"transactor release=36 renewal=1":     "",
		"transactor release=21":               "need 25 or later",
		"transactor renewal=3":                "must be 0",
		"worker protocol=consumer release=36": "with the classic protocol",
		"worker pattern=1":                    "needs protocol=consumer",
		"worker pattern=1 protocol=consumer":  "",
	} {
		c, err := workload.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", text, err, want)
		}
	}
}
