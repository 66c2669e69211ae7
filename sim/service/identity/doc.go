// Package identity (internal) says what a failure is, for baselines and regression cases: its symptom, its signs, its harm, the machine whose
// service it belongs to, and the [Trail] from which package blame finds its location.
//
// Users store these values, so they must stay the same for a run, whatever a report says about it. That is why this package reads only
// the ledger, and can't import causes or text. testdata/identities.txt in package unittests pins its results; a change there needs a new
// service.Version and a migration in package baseline.
//
// Not here: how entries are matched (baseline), and how a trail leads to a line (blame).
package identity
