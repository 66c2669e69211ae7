// Package secret finds passwords and tokens in variables and commands, and hides them in whatever Trial prints or writes.
//
// [Find] returns a [Redaction]. It works on results, so programs and checkers still see the real values.
//
// A short or common value, such as 1, orders or postgres, is hidden only beside its name: in --password=orders or in
// postgres://bob:orders@db. Hiding it everywhere would garble reports, break replay commands, change the identity of
// failures, and give the value away.
//
// Not here: which variables and commands a test has (internal/service/spec, sim/bubble).
package secret
