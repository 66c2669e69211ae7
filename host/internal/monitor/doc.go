// Package monitor provides the data of the web page of a running cluster: brokers, topics, groups and
// records. It reads them from the brokers in this process, so it needs no credentials, and faults of the network do not
// affect it.
//
// # Invariants
//
//   - it changes nothing in a broker, except for the caches of a log from which it reads records
//   - the state of brokers that are paused or have ended is used only if no other broker has it, and is marked as stale
//   - the size of a response does not depend on the number of topics, partitions, groups or records
//
// Not here: HTTP, the guard of the requests and faults (host/serve); the page itself (sim/page).
package monitor
