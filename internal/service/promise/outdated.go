package promise

import (
	"slices"
	"strings"

	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// outdated finds the last input with a word, if that has the right values of a wrong result, and an earlier one with the wrong values.
func (b *Check) outdated(word string) (older, newer Record, found bool) {
	has := func(r Record, words []string) bool {
		return len(words) > 0 && !slices.ContainsFunc(words, func(w string) bool { return !slices.Contains(wordsOf(r), w) })
	}
	own := xslices.Filter(b.Records, func(r Record) bool { return has(r, []string{word}) })
	if len(own) == 0 {
		return older, newer, false
	}
	newer = own[len(own)-1]
	for _, r := range slices.Backward(own) {
		if has(r, b.Got) {
			return r, newer, has(newer, b.Want) && !has(newer, b.Got)
		}
	}
	return older, newer, false
}

// overwritten tells the ways of two inputs with a word, if the result has the values of the older one.
func (s *recordStory) overwritten(older, newer Record, word string) {
	b := s.check
	b.record = older
	s.introduce("The result has the values of %v. The last input with %s is %v:", older, word, newer)
	var last *wiretap.Statement
	for i, r := range []Record{newer, older} {
		s.sent(r)
		for _, d := range s.deliveries(Records{r}) {
			s.tellDelivery(d.ClientEvent, r.place(), "")
			s.hit(d.Machine, d.At, forever)
			s.work = work{d.Machine, d.At, forever}
			b.at = append(b.at, Effect{At: d.At, Machine: d.Machine})
		}
		values := [][]string{b.Want, b.Got}[i]
		for _, x := range s.statementsWith(word) {
			words := anyWord.FindAllString(x.Text+" "+strings.Join(x.Args, " "), -1)
			if x.Sent < r.At || !x.Writes || x.UndoneBy != nil || x.Declined || !slices.Contains(words, values[0]) {
				continue
			}
			s.statement(x, word)
			if i == 0 {
				last = x
			} else if last != nil && x.Sent > last.Sent {
				s.latest().blame("", x.Machine)
				s.blameStatement(x, "the statement with the older values")
				if x.Took() && last.Took() {
					s.because(whyStaleOverwrite, "%s overwrote the row with older values after %s had written the newer ones", x.Machine, last.Machine)
				}
			}
			s.storeTxnEnd(x)
		}
	}
}
