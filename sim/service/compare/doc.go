// Package compare (internal) compares what services have produced in two runs with the same load.
//
// A Result has parts, such as a topic or a table, and each part is a bag of rows. Rows need no key. Two rows are alike if their
// fields are equal after times and generated ids are masked, and a comparison counts the rows that are alike. A Model, which is
// learned from runs without faults, says which fields and counts vary anyway.
//
// Not here: how a result is read, and which runs are compared.
package compare
