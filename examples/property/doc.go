// Package property has the examples of docs/guide/go-tests.md and seeds.md: one test with seeds, with rapid and with the fuzzer.
package property
