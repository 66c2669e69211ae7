package promise

import (
	"fmt"
	"strings"
	"time"

	"trial/internal/phrase"
	"trial/internal/xslices"
)

// Varied is a record or a request that differs from the others of its load.
type Varied struct {
	Record
	How string // as in "with amount=0"
}

// TellVaried adds the varied records that precede a failure to its text, below the first line. victim is the record of the failure, or
// the zero value. Those in its partition are the likeliest causes, so they stand for all.
func TellVaried(text string, all []Varied, victim Record, until time.Duration) string {
	const most = 3
	if victim.Topic != "" {
		until = victim.At
	}
	told := xslices.Filter(all, func(x Varied) bool { return x.sent.at <= until })
	near := xslices.Filter(told, func(x Varied) bool {
		return x.Topic == victim.Topic && !x.IsRequest() && x.Partition == victim.Partition && 0 <= x.Offset && x.Offset <= victim.Offset
	})
	if len(near) > 0 {
		told = near
	} else if len(told) == 0 {
		told = all
	}
	told = told[max(len(told)-most, 0):]
	var b strings.Builder
	for _, x := range told {
		fmt.Fprintf(&b, "\n  %s  the load sent a varied record %s: %v", When(x.sent.at), x.How, x.Record)
	}
	if others := len(all) - len(told); others > 0 {
		fmt.Fprintf(&b, "\n  the run has %s", phrase.Count(others, "more varied record"))
	}
	headline, _, _ := strings.Cut(text, "\n")
	return headline + b.String() + text[len(headline):]
}
