package client

import "trial/internal/mutant"

// bugBLD15 is the mutant BLD-15 (librdkafka 3a6258c2f): a transaction can be committed although some of its
// messages have exceeded a time limit of the producer. The commit then omits them.
func (t *txn) bugBLD15(code int16) bool {
	if !mutant.Enabled || t.p.cfg.Mutant != mutant.BLD15 || code != codeRequestTimedOut && code != codeUnknownTopic {
		return false
	}
	return mutant.Infects(t.p.h, true)
}
