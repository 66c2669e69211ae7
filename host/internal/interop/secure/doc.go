// Package secure contains the tests of TLS, SASL and ACLs from the side of clients. Each test starts two
// brokers on loopback, with all security protocols and mechanisms.
//
// TestWrongAttemptsFail generates attempts that are wrong in one respect: credential, certificate, permission, or
// state of the handshake. Each must fail and change nothing, and the same attempt without the flaw must succeed.
// SIM_RUNS sets the number of attempts, and SIM_SEED selects others.
//
// TestClients runs unmodified clients with right and wrong credentials. All clients but franz-go belong to the full
// tier; pip and npm install them into the user's cache.
//
// Not here: comparisons with Apache Kafka's brokers (package interop).
package secure
