package ledger

import (
	"cmp"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

// Difference is how a result differs from that of a run without faults.
type Difference struct {
	// Excess is by how much a wrong number is too high. It is negative if that is too low, and nil if it is not known.
	Excess *big.Rat
	// Got and Want are the words of the fields that differ: with faults, and without them.
	Got, Want []string
	// Table has the wrong row, or is "". Lacking are the topics that lack records.
	Table   string
	Lacking []string
}

// Result is the trace of a wrong result. A wrong sum or row does not say which record caused it, but its words, such as an account,
// lead to the records and statements that concern it. At most one of the pointers is set.
type Result struct {
	*Ledger
	Difference
	Word   string // the rarest word of the result
	Record Record // the suspect; its topic is "" without one
	Work   Work

	Loss       *Loss       // the result is missing, and one input has its word
	Silent     *Record     // the last record of a service that stopped producing
	Stale      *Stale      // the result has the values of an older input
	Overlap    *[2]Update  // two transactions read the same value, and both wrote
	Redelivery *Redelivery // a record was delivered twice
	NearFault  *Delivery   // a record with the word was delivered close to a fault

	// Exact has the deliveries of the records that have both the word and the amount by which the result is off.
	Exact []*Delivery
	// Only is Exact if these are the deliveries of one record, which is then Record, and no redelivery has the amount.
	Only []*Delivery
}

// Stale is an older and a newer input with one word, with the writes of the values of each.
type Stale struct {
	Older, Newer             Record
	OlderWrites, NewerWrites []*wiretap.Statement
	Overwrites               []*wiretap.Statement // the older writes that followed the last newer one
}

// TraceResult looks for what concerns a wrong result with some words. missing says that the result does not exist.
func (l Ledger) TraceResult(d Difference, words []string, missing bool) *Result {
	l.IDs = WordsOf
	x, id := &Result{Ledger: &l, Difference: d}, rarestWords(l.Inputs)
	if word, own := rarestWord(words, l.Inputs); missing && len(own) == 1 && !isNumber.MatchString(word) {
		x.Record = own.By(func(r Record) string {
			if slices.Contains(WordsOf(r), word) {
				return word
			}
			return id(r)
		})[0]
		for _, r := range l.Sends { // they tell the service from other readers of the record
			if r.Topic == l.Output {
				l.Effects = xslices.AppendNew(l.Effects, Effect{Machine: r.Producer()})
			}
		}
		x.Loss = l.TraceLoss(x.Record, words)
	} else if last, found := x.firstSilent(); found {
		last.At = last.sent.At
		x.Record, x.Silent = last, &last
	} else {
		x.findSuspect(words, Records(xslices.Filter(l.Sends, func(r Record) bool { return Acked(r) && !service.IsChangelog(r.Topic) })).By(id), missing)
	}
	return x
}

func (x *Result) findSuspect(words []string, candidates Records, missing bool) {
	var related Records
	if x.Word, related = rarestWord(words, candidates); related != nil {
		candidates = related
	}
	if older, newer, found := x.outdated(x.Word); found && related != nil && !missing {
		x.findStale(older, newer)
		return
	}
	all := x.DeliveriesOf(candidates)
	x.Exact = xslices.Filter(all, func(d *Delivery) bool { return related != nil && x.HasExcess(d.Record) })
	got, again := FirstRedelivery(x.Exact)
	if got == nil {
		got, again = FirstRedelivery(all)
	}
	repeats := got != nil && !missing && (x.Excess == nil || x.Excess.Sign() > 0) // a repetition adds
	first, second, overlap := x.overlapping(x.Word)
	switch near := cmp.Or(nearestToFault(single(x.Exact), x.Faults), nearestToFault(single(all), x.Faults)); {
	case overlap && !(repeats && x.HasExcess(got.Record)):
		x.Overlap, x.Work = &[2]Update{first, second}, Work{second.Write.Machine, min(first.Read.Sent, second.Read.Sent), second.Write.Txn.Ended}
	case x.hasOneExact() && (repeats && !x.HasExcess(got.Record) || !repeats && (near == nil || !x.HasExcess(near.Record))):
		d := x.Exact[0]
		x.Only, x.Record, x.Work = x.Exact, d.Record, Work{d.Machine, d.At, d.At + Recently}
	case repeats:
		x.Redelivery = x.redelivery(got.Record, []*Delivery{got, again}, Effect{At: got.At, Machine: got.Machine}, Effect{At: again.At, Machine: again.Machine})
		x.Record, x.Work = got.Record, x.Redelivery.Work
	case related != nil && near != nil:
		x.Record, x.NearFault, x.Work = near.Record, near, Work{near.Machine, near.At, near.At + Recently}
	}
}

// hasOneExact reports whether a single input has the amount by which the result is off.
func (x *Result) hasOneExact() bool {
	isOther := func(d *Delivery) bool { return d.Record.Place() != x.Exact[0].Record.Place() }
	return len(x.Exact) > 0 && !slices.ContainsFunc(x.Exact, isOther) && new(big.Rat).Abs(x.Excess).Cmp(big.NewRat(1, 1)) != 0 // a 1 is in many records
}

func (x *Result) findStale(older, newer Record) {
	writes := func(r Record, value string) []*wiretap.Statement {
		for _, d := range x.DeliveriesOf(Records{r}) {
			x.Work = Work{d.Machine, d.At, Forever}
		}
		return xslices.Filter(x.StatementsWith(x.Word), func(s *wiretap.Statement) bool {
			return s.Sent >= r.At && s.Writes && s.UndoneBy == nil && !s.Declined && slices.Contains(WordsOf(Record{Key: s.Text, Value: strings.Join(s.Args, " ")}), value)
		})
	}
	s := &Stale{Older: older, Newer: newer, NewerWrites: writes(newer, x.Want[0]), OlderWrites: writes(older, x.Got[0])}
	if n := len(s.NewerWrites); n > 0 {
		s.Overwrites = xslices.Filter(s.OlderWrites, func(w *wiretap.Statement) bool { return w.Sent > s.NewerWrites[n-1].Sent })
	}
	x.Record, x.Stale = older, s
}

var (
	anyWord   = regexp.MustCompile(`[\pL\pN]+(?:[-_][\pL\pN]+)*`)
	anyNumber = regexp.MustCompile(`(?:^|[^\pL\pN_-])-?(\d+(?:\.\d+)?)\b`)
	isNumber  = regexp.MustCompile(`^\d+$`)
)

// WordsOf returns the words in the key and the value of a record.
func WordsOf(r Record) []string { return anyWord.FindAllString(r.Key+" "+r.Value, -1) }

// rarestWord returns the word that the fewest records have, with these. A number may be an amount, so it counts only if no other
// word tells records apart.
func rarestWord(words []string, records Records) (rarest string, with Records) {
	byWord := map[string]Records{}
	for _, r := range records {
		for _, word := range xslices.Union(WordsOf(r)) {
			if slices.Contains(words, word) {
				byWord[word] = append(byWord[word], r)
			}
		}
	}
	for _, numbers := range []bool{false, true} {
		for _, word := range words {
			if own := byWord[word]; isNumber.MatchString(word) == numbers && own != nil && (with == nil || len(own) < len(with)) {
				rarest, with = word, own
			}
		}
		if with != nil && 2*len(with) <= len(records)+1 {
			break
		}
	}
	return rarest, with
}

// rarestWords returns a function for the id of a record: its word with a letter that the fewest inputs have. The id is "" if many have it.
func rarestWords(inputs Records) func(Record) string {
	const most = 3 // the steps of one load may have the same id
	counts := map[string]int{}
	for _, r := range inputs {
		for _, word := range xslices.Union(WordsOf(r)) {
			counts[word]++
		}
	}
	return func(r Record) (id string) {
		least := most + 1
		for _, word := range WordsOf(r) {
			if n := counts[word]; 0 < n && n < least && !isNumber.MatchString(word) {
				id, least = word, n
			}
		}
		return id
	}
}

// single returns the deliveries of the records that a service has received only once.
func single(all []*Delivery) []*Delivery {
	counts := xslices.CountBy(all, (*Delivery).reader)
	return xslices.Filter(all, func(d *Delivery) bool { return counts[d.reader()] == 1 })
}

// nearestToFault returns the delivery that is nearest to the beginning of a fault, or nil if none is near.
func nearestToFault(all []*Delivery, faults Faults) (nearest *Delivery) {
	least := Recently
	for _, d := range all {
		for _, f := range faults {
			if gap := (time.Duration(f.At) - d.At).Abs(); gap < least {
				nearest, least = d, gap
			}
		}
	}
	return nearest
}

// outdated finds the last input with a word, if that has the right values of a wrong result, and an earlier one with the wrong values.
func (x *Result) outdated(word string) (older, newer Record, found bool) {
	has := func(r Record, words []string) bool {
		return len(words) > 0 && !slices.ContainsFunc(words, func(w string) bool { return !slices.Contains(WordsOf(r), w) })
	}
	own := xslices.Filter(x.Inputs, func(r Record) bool { return has(r, []string{word}) })
	if len(own) == 0 {
		return older, newer, false
	}
	newer = own[len(own)-1]
	for _, r := range slices.Backward(own) {
		if has(r, x.Got) {
			return r, newer, has(newer, x.Want) && !has(newer, x.Got)
		}
	}
	return older, newer, false
}

// HasExcess reports whether a record contains the number by which the result is wrong.
func (x *Result) HasExcess(r Record) bool {
	return x.Excess != nil && slices.ContainsFunc(anyNumber.FindAllStringSubmatch(r.Value, -1), func(match []string) bool {
		n, ok := new(big.Rat).SetString(match[1])
		return ok && n.Cmp(new(big.Rat).Abs(x.Excess)) == 0
	})
}

// firstSilent looks for writers of the topics in Lacking that stopped sending long before the load ended. It returns the last
// record of the service that stopped first.
func (x *Result) firstSilent() (last Record, found bool) {
	latest := map[string]Record{} // by service
	var writers []string
	for _, r := range x.Sends {
		service := ServiceOf(r.Producer())
		if latest[service].sent == nil || r.sent.At >= latest[service].sent.At {
			latest[service] = r
		}
		if slices.Contains(x.Lacking, r.Topic) {
			writers = xslices.AppendNew(writers, service)
		}
	}
	for _, service := range writers {
		r := latest[service]
		if slices.ContainsFunc(x.Inputs, func(input Record) bool { return input.At > r.sent.At+Recently }) && (!found || r.sent.At < last.sent.At) {
			last, found = r, true
		}
	}
	return last, found
}
