// Package control has both ends of the HTTP port of simrun serve --metrics. Server offers the web page, /ready, metrics,
// profiles and the control API. Client uses that API for simrun ctl. ReadyFile tells scripts that the cluster is ready, and
// at which addresses.
//
// # Invariants
//
//   - if the cluster has a token, every path except /ready requires it
//   - no response has the arguments of the process, which may contain passwords
//   - a scrape changes nothing in a broker
//   - the ready file is complete or missing; only an empty one, or that of a cluster that has ended, is replaced
//
// Not here: the control API itself (host/serve), and the counters behind the metrics (engine/kafka).
package control
