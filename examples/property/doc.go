// Package property has the examples of docs/guide/go-tests.md: one test with seeds, with rapid and with the fuzzer.
package property
