package promise

import "slices"

// LetterFor returns the place of the record for which a broker has written a dead letter (KIP-1191); "" for any other record. A
// letter need not have the key and the value of its record.
func LetterFor(r Record) string {
	const prefix = "__dlq.errors."
	topic, partition, offset := r.Header(prefix+"topic"), r.Header(prefix+"partition"), r.Header(prefix+"offset")
	if topic == "" || partition == "" || offset == "" {
		return ""
	}
	return topic + "-" + partition + "@" + offset
}

func isLetter(x Effect) bool { return x.Letter != "" }

// withLetters returns the effects with a dead letter only for those records that have no other effect. A broker may write a letter
// twice, and also for a record whose work was done but not acknowledged. A letter has no order.
func (b *Check) withLetters() []Effect {
	if !slices.ContainsFunc(b.Effects, isLetter) {
		return b.Effects
	}
	ids, has := map[string]string{}, map[string]bool{}
	for _, r := range b.Records {
		ids[r.Place()] = r.ID()
	}
	for _, x := range b.Effects {
		has[x.ID] = has[x.ID] || !isLetter(x)
	}
	var kept []Effect
	for _, x := range b.Effects {
		if isLetter(x) {
			id, known := ids[x.Letter]
			if !known || has[id] || b.Kind == InOrderByKey {
				continue
			}
			x.ID, has[id] = id, true
		}
		kept = append(kept, x)
	}
	return kept
}
