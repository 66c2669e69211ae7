// Package trials_test shows that simrun try finds the mistakes of the test service, and passes their corrections. It has whole
// searches, and the variants of the cases in tests/e2e/try.
package trials_test
