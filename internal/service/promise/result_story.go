package promise

import (
	"cmp"
	"math/big"
	"regexp"
	"slices"
	"time"

	"trial/internal/service"
	"trial/internal/xslices"
)

// A wrong sum or row does not say which record has caused it. Its words, such as an account, lead to the records and statements that
// concern it. The story tells what is unusual about these, and names no cause.

// ExplainResult returns the failure for a wrong result, with what has happened to the records and statements that concern it. what
// says what is wrong, in one or more lines. words are those of the result. missing says that it does not exist. Records must be those
// of the load.
func (b *Check) ExplainResult(w *Witness, faults Faults, what string, words []string, missing bool) *Failure {
	f := b.explainResult(b.newStory(w, faults), what, words, missing)
	f.fallsShort = missing || b.Excess != nil && b.Excess.Sign() < 0
	return f
}

func (b *Check) explainResult(s *recordStory, what string, words []string, missing bool) *Failure {
	b.symptom = WrongResult
	b.headline, s.told.Intro = Lines(b.Title + ": " + what)
	blank, unused := *s, *b
	b.tellResult(s, words, missing)
	f := s.failure()
	if !missing { // its record is only a guess
		f.Observed = nil
	}
	switch {
	case b.RowKey != nil:
		blank.check = &unused
		unused.tellResult(&blank, b.RowKey, false)
	case s.instead != nil:
		blank.check = &unused
		unused.IDs = b.IDs
		s.instead(&blank)
	default:
		return s.closer(f, blank, words)
	}
	return f.retell(blank.failure())
}

func (b *Check) tellResult(s *recordStory, words []string, missing bool) {
	word, own := rarestWord(words, b.Records)
	id := rarestWords(b.Records)
	b.IDs = wordsOf
	if missing && len(own) == 1 && !isNumber.MatchString(word) {
		b.record = own.By(func(r Record) string {
			if slices.Contains(wordsOf(r), word) {
				return word
			}
			return id(r)
		})[0]
		for _, x := range s.all { // they tell the service from other readers of the record
			if x.Topic == b.Output {
				b.Effects = xslices.AppendNew(b.Effects, Effect{Machine: x.Producer()})
			}
		}
		b.tell(s)
		return
	}
	last, silent := b.firstSilent(s.all)
	if silent {
		s.silent(last)
		s.surroundings()
		return
	}
	candidates := Records(xslices.Filter(s.all, func(r Record) bool { return r.acked() && !service.IsChangelog(r.Topic) })).By(id)
	word, related := rarestWord(words, candidates)
	if related != nil {
		candidates = related
	}
	if older, newer, found := b.outdated(word); found && related != nil && !missing {
		s.overwritten(older, newer, word)
		s.row(word)
		return
	}
	all := s.deliveries(candidates)
	exact := xslices.Filter(all, func(d *delivery) bool { return related != nil && b.hasExcess(d.record) })
	got, again := firstRedelivery(exact)
	if got == nil {
		got, again = firstRedelivery(all)
	}
	repeats := got != nil && !missing && (b.Excess == nil || b.Excess.Sign() > 0) // a repetition adds
	first, second, overlap := s.overlapping(word)
	switch near := cmp.Or(nearestToFault(single(exact), s.faults), nearestToFault(single(all), s.faults)); {
	case overlap && !(repeats && b.hasExcess(got.record)):
		s.overlap(word, first, second)
		s.row(word)
		return
	case repeats:
		s.receivedTwice(got, again)
	case related != nil && near != nil:
		s.nearFault(near, word)
	}
	if own := b.onlyExcess(exact); own != nil && !b.hasExcess(b.record) {
		s.instead = func(s *recordStory) { s.deliveredWithExcess(own, word) }
	}
	if b.record.Topic == "" {
		s.row(word)
		return
	}
	s.surroundings()
	s.should = Advice{}
	applied := s.row(word)
	if !b.hasExcess(b.record) || applied < 2 { // nothing ties the record to the result, or the run does not show two writes for it
		s.why = reason{}
	}
	if !s.why.isKnown() {
		s.doubt(doubtRecord, "whether this record caused the wrong result")
	}
}

// hasExcess reports whether a record contains the number by which the result is wrong.
func (b *Check) hasExcess(r Record) bool {
	return b.Excess != nil && slices.ContainsFunc(anyNumber.FindAllStringSubmatch(r.Value, -1), func(match []string) bool {
		n, ok := new(big.Rat).SetString(match[1])
		return ok && n.Cmp(new(big.Rat).Abs(b.Excess)) == 0
	})
}

// suspect makes a record the subject of the story, with a sentence about it.
func (s *recordStory) suspect(r Record, what string) {
	s.check.record = r
	if s.check.hasExcess(r) {
		what += ", and contains the amount by which the result is off"
	}
	s.introduce("%v %s:", r, what)
}

func (s *recordStory) receivedTwice(got, again *delivery) {
	b := s.check
	s.suspect(got.record, "was received twice")
	b.at = []Effect{{At: got.At, Machine: got.Machine}, {At: again.At, Machine: again.Machine}}
	s.sent(b.record)
	s.twice(b.record, []*delivery{got, again}, b.at[0], b.at[1])
	if b.hasExcess(got.record) {
		s.blameEffect(b.record, Effect{At: s.now, Machine: again.Machine}, again, "")
	}
}

func (s *recordStory) nearFault(got *delivery, word string) {
	r := got.record
	s.suspect(r, "mentions "+word+", and was consumed close to a fault")
	s.check.at = []Effect{{At: got.At, Machine: got.Machine}}
	s.about(r)
	s.delivered(got, Record{})
	s.work = work{got.Machine, got.At, got.At + recently}
	if commit := s.next(got.At, passes(r)); commit != nil && commit.Done > 0 {
		s.tell(commit.release().at, EvCommitted.of(commit), "%s committed offset %d", commit.Machine, commit.Offset)
	}
	if attempts := s.outputs(r.ID()); len(attempts) > 0 {
		s.attempts(attempts)
	}
	s.hitOrCrashed(got.Machine, got.At, s.work.to)
}

// overlap tells two updates of a database that have begun with the same values.
func (s *recordStory) overlap(word string, first, second update) {
	s.introduce("Two concurrent updates of %s:", word)
	for _, u := range []update{first, second} {
		s.statement(u.read, word)
		s.statement(u.write, word)
		if u == second {
			s.latest().blame("", u.write.Machine)
		}
		s.storeTxnEnd(u.write)
	}
	from, to := min(first.read.Sent, second.read.Sent), second.write.Txn.Ended
	s.hit(first.write.Machine, from, to)
	s.hit(second.write.Machine, from, to)
	s.work = work{second.write.Machine, from, to}
	s.because(whyLostUpdate, "lost update: %s and %s read the same value, and each then wrote its own result", first.write.Machine, second.write.Machine)
	s.blameStatement(second.read, "the read of the value")
	s.blameStatement(second.write, "the second update")
	s.doubt(doubtUpdates, "whether these updates explain the whole difference")
}

// firstSilent looks for writers of the topics in Lacking that stopped sending long before the load ended. It returns the last
// record of the service that stopped first.
func (b *Check) firstSilent(sent Records) (last Record, found bool) {
	latest := map[string]Record{} // by service
	var writers []string
	for _, x := range sent {
		service := ServiceOf(x.Producer())
		if latest[service].sent == nil || x.sent.at >= latest[service].sent.at {
			latest[service] = x
		}
		if slices.Contains(b.Lacking, x.Topic) {
			writers = xslices.AppendNew(writers, service)
		}
	}
	for _, service := range writers {
		x := latest[service]
		if slices.ContainsFunc(b.Records, func(input Record) bool { return input.At > x.sent.at+recently }) && (!found || x.sent.at < last.sent.at) {
			last, found = x, true
		}
	}
	return last, found
}

// silent tells what has happened to a machine around and after its last record, and its last error message.
func (s *recordStory) silent(last Record) {
	last.At = last.sent.at
	b, machine := s.check, last.Producer()
	b.record, b.at = last, []Effect{{At: last.At, Machine: machine}}
	s.introduce("The last record that %s produced:", machine)
	s.sent(last)
	s.trail = Trail{Machine: machine, From: last.At, To: forever, Kept: true}
	s.because(whyNotProducing, "%s stopped producing at %s, although input kept arriving; %s", machine, When(last.At), activity(s.w.Tap, machine, s.now))
	s.hit(machine, last.At-recently, forever)
	s.crashed(machine, last.At, forever)
	s.lastWords(machine, last.At)
}

var (
	anyWord   = regexp.MustCompile(`[\pL\pN]+(?:[-_][\pL\pN]+)*`)
	anyNumber = regexp.MustCompile(`(?:^|[^\pL\pN_-])-?(\d+(?:\.\d+)?)\b`)
	isNumber  = regexp.MustCompile(`^\d+$`)
)

func wordsOf(r Record) []string { return anyWord.FindAllString(r.Key+" "+r.Value, -1) }

// rarestWord returns the word that the fewest records have, with these. A number may be an amount, so it counts only if no other
// word tells records apart.
func rarestWord(words []string, records Records) (rarest string, with Records) {
	byWord := map[string]Records{}
	for _, r := range records {
		for _, word := range xslices.Union(wordsOf(r)) {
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
		for _, word := range xslices.Union(wordsOf(r)) {
			counts[word]++
		}
	}
	return func(r Record) (id string) {
		least := most + 1
		for _, word := range wordsOf(r) {
			if n := counts[word]; 0 < n && n < least && !isNumber.MatchString(word) {
				id, least = word, n
			}
		}
		return id
	}
}

var replicaNumber = regexp.MustCompile(`-\d+$`)

// ServiceOf returns the name of the service of a replica.
func ServiceOf(machine string) string { return replicaNumber.ReplaceAllString(machine, "") }

// firstRedelivery returns two deliveries of one record to the replicas of one service, or nil.
func firstRedelivery(all []*delivery) (got, again *delivery) {
	first := map[[2]string]*delivery{}
	for _, d := range all {
		key := d.reader()
		if first[key] != nil {
			return first[key], d
		}
		first[key] = d
	}
	return nil, nil
}

// single returns the deliveries of the records that a service has received only once.
func single(all []*delivery) []*delivery {
	counts := map[[2]string]int{}
	for _, d := range all {
		counts[d.reader()]++
	}
	return xslices.Filter(all, func(d *delivery) bool { return counts[d.reader()] == 1 })
}

// reader identifies the deliveries of one record to the replicas of one service.
func (d *delivery) reader() [2]string { return [2]string{d.record.place(), ServiceOf(d.Machine)} }

// nearestToFault returns the delivery that is nearest to the beginning of a fault, or nil if none is near.
func nearestToFault(all []*delivery, faults Faults) (nearest *delivery) {
	least := recently
	for _, d := range all {
		for _, f := range faults {
			if gap := (time.Duration(f.At) - d.At).Abs(); gap < least {
				nearest, least = d, gap
			}
		}
	}
	return nearest
}
