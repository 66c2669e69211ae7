package client

// Renewal says when a producer with transactions of version 1 requests another producer epoch (KIP-360). All
// transactions of one epoch look alike to a broker, so a delayed request can count for the next one (KIP-890).
type Renewal int

// The kinds of renewal.
const (
	// RenewAfterFailure renews the epoch only after records have failed, as Java's producer does.
	RenewAfterFailure Renewal = iota
	// RenewAfterSilence also renews it after a transaction in which a request got no response. A delayed transaction
	// marker can still end the next transaction.
	RenewAfterSilence
	// RenewAlways renews it after each transaction.
	RenewAlways
)

// mustRenew reports whether ProducerConfig.Renewal requires another epoch after the transaction that has just ended.
func (t *txn) mustRenew() bool {
	r := t.p.cfg.Renewal
	return !t.v2 && (r == RenewAlways || r == RenewAfterSilence && t.unanswered != t.p.c.unanswered)
}
