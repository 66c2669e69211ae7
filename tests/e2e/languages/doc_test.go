// Package languages shows that simrun tells a faulty service from a correct one in Go, Python, Node and Java. It also tests how Trial
// builds a Go package and watches its code. The whole trials of these services are in tests/detection/programs.
package languages
