package client_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/client/workload"
)

func TestNeedsAndTheirDrops(t *testing.T) {
	for line, want := range map[string]string{ // ! marks a need without a Drop
		"producer codec=zstd rack=1":         "",
		"lister describe=2":                  "",
		"transactor":                         "",
		"producer first.sequence=9":          "2.5",
		"lister by.time=2":                   "3.0",
		"deleter anew=1":                     "2.4",
		"operator throttle=9":                "2.3 2.4!",
		"operator upkeep=1 unclean=1":        "2.3! 2.4",
		"operator voters=1 upkeep=1":         "4.1!",
		"keeper txn.id=1 renewal=1":          "2.5 2.5",
		"worker rack=1 promise=2 static=1":   "2.4 2.5 3.2",
		"worker protocol=consumer pattern=1": "4.0",
	} {
		c, err := workload.Parse(line)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, n := range c.Needs() {
			text := fmt.Sprintf("%d.%d", n.Major, n.Minor)
			if n.Drop == nil {
				text += "!"
			} else {
				n.Drop(&c)
			}
			got = append(got, text)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s needs %v, want %s", line, got, want)
		}
		if err := c.Validate(); err != nil || len(c.Needs()) != strings.Count(want, "!") {
			t.Errorf("%s became %s, which needs %v: %v", line, c, c.Needs(), err)
		}
	}
}
