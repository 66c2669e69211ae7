// Package result observes all that the services of a run have produced, for the promises same-result, sum, count, always and
// judge. It reads topics and databases, and makes references, which are runs without faults.
//
// Not here: how results are judged (checker, compare), and how a reference gets its world (try).
package result
