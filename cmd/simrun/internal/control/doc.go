// Package control has both ends of the HTTP port of simrun serve --metrics. Server offers the web page, /ready, metrics,
// profiles and the control API. Client uses that API for simrun ctl.
//
// # Invariants
//
//   - if the cluster has a token, every path except /ready requires it
//   - no response has the arguments of the process, which may contain passwords
//
// Not here: the control API itself (host/serve), and the metrics (cmd/simrun/internal/metrics).
package control
