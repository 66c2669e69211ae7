// Package setup (internal) has the users, access control lists and quotas with which a cluster starts: as values, as
// text, as metadata records for a new cluster, and as requests for a running one.
//
// # Invariants
//
//   - parsing the text of a valid value gives an equal value
//   - no error contains a password
//
// Not here: decisions (packages acl and quota), and who sends the requests.
package setup
