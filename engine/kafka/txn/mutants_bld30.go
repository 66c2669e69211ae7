package txn

import "trial/internal/mutant"

// bugBLD30 is the mutant BLD-30 (KAFKA-18464): EndTxn checks the producer epoch before it checks for a change
// in progress. While a transaction is prepared, only the previous epoch is valid. So a producer that already
// has the new epoch, and aborts a transaction without partitions, is fenced.
func (c *Coordinator) bugBLD30(t *txn, sender producer) bool {
	return c.bugReached(mutant.BLD30) && t.committed.prepared() && sender == t.committed.producer && c.bug(mutant.BLD30)
}
