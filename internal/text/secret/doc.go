// Package secret finds passwords and tokens in variables, commands and files, and hides them in whatever Trial prints or writes.
//
// [Find] returns a [Redaction]. It works on results, so programs and checkers still see the real values. [InFile] adds the
// secrets in a program's config files. A credential from any other source is hidden where its shape shows it: in a URL, or after a name
// such as password.
//
// A short or common value, such as 1, orders or postgres, is hidden only beside its name: in --password=orders or in
// postgres://bob:orders@db. Hiding it everywhere would garble reports, break replay commands, change the identity of
// failures, and give the value away.
//
// Not here: which variables and commands a test has (sim/service/spec, sim/bubble).
package secret
