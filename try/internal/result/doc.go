// Package result checks the promises about all that the services of a run have produced: same-result, sum, count, always and
// judge. It reads topics and databases, and compares them with references, which are runs without faults.
//
// Not here: the comparison of two results (compare), and how a reference gets its world (try).
package result
