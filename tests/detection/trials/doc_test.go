// Package trials_test shows that simrun try finds the mistakes of the test service, and passes their corrections. It has whole
// searches, and the variants of the cases in tests/e2e/try.
//
// # Crash windows
//
// A model wrote small Python services whose bug affects at most one record in 37, or only a rebalance. The search was
// tuned on them. With --situations quick, only a kill in a crash window found these nine (d3e6ab57): a commit at a
// rebalance; a commit before a call; an asynchronous commit beside a send; an early response; a bypassed outbox, in
// PostgreSQL and in SQLite; a bypassed deduplication table; a missing and a random Idempotency-Key.
//
// At the same commit, these correct services passed:
//
//	service                            list     commits  windows  kills in windows
//	Python with a PostgreSQL outbox    quick    192      189      4
//	Spring with a unique column        default  4,516    4,523    5
//	Kafka Streams                      default  1,587    0        0
//	Go                                 default  3,903    0        0
package trials_test
