// Package ownengine is an example that tests your own engine with Trial: a small
// replicated key-value store with its clients and checkers.
//
// The store has no leader. The server that receives a client request coordinates it.
// First it requests the newest tag of the key from a majority. Then it stores the value
// on a majority: for a put with a newer tag, for a get with the tag that it found
// (Attiya, Bar-Noy, Dolev 1995; Lynch, Shvartsman 1997). A server confirms a value only
// after its log is synced. So any minority of the servers may be down, and any server
// may lose power at any time.
//
//   - wire.go, server.go, operation.go, peer.go, log.go: the engine
//   - client.go: a client with random puts and gets
//   - judge.go: a checker for the facts of the servers; package linear checks what clients saw
//   - system.go: the description for Trial, in one struct
//
// The tests find a mutant, shrink the failure and print it. They also run the correct
// engine with a few hundred seeds, and the same programs on sockets and files.
package ownengine
