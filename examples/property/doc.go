// Package property runs one test with seeds, with rapid and with the fuzzer, and has a state machine. See docs/guide/seeds.md.
package property
