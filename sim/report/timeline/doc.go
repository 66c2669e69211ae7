// Package timeline (internal) makes the data of the timeline page from a recorded run: who led when, which nodes
// were down or cut off, what clients sent and received, and where a guarantee was broken.
//
// # Invariants
//
//   - the data of the same run are the same bytes
//   - names, keys and log lines of a run are text: the page never treats them as markup
//
// Not here: the page (sim/page), and what led to a failure (sim/report/explain).
package timeline
