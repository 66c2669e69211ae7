// Package effect follows each acknowledged record of a run to its outputs: records, calls to the mock API, lines and
// rows. It waits for them and hands them to the checkers. It also waits for the services to start, recover or settle,
// and returns a ruling if they don't.
//
// A record counts as lost only when nothing has progressed for longer than all timeouts that the clients announced. An
// uncommitted record gets 15 minutes if later records of its partition are finished, because it may be waiting in a
// rare batch.
//
// # Matching outputs to inputs
//
// Ids in a list, as in ["rec-1","rec-2"], each count, in no particular order. Outside a list, an output belongs to its
// first id: {"id":"rec-2","after":"rec-1"} counts for rec-1 only if that record has no output of its own. The key as
// selects one id or a JSON array of ids, and lines uses the expression's first group if it has one. Outputs that belong
// to no record are only counted in a note, because a service may write more than results.
//
// In a call, Trial searches the path, query and body, and decodes:
//
//   - URL, form, JSON and XML escapes, up to four layers deep; "as: field order.id" also reaches into JSON within a
//     form field
//   - gzip, deflate and zstd, up to 256 MiB
//   - Protobuf, also in one uncompressed gRPC frame, if it is the whole body and the id is a string; other binary
//     formats are searched as text
//   - multipart bodies, whose parts may be compressed, quoted-printable or Base64
//   - Base64 text, for ids of at least four characters, and only if the call has no other id
//
// With ends and at-least-once, a record may appear twice in one of the topics, but not in two of them. A dead-letter
// topic must differ from the input topic, and any record there with the id counts. A share group's dead letters are
// matched by their headers, and never count as duplicates. For in-order-by-key, a record that the service writes back
// to its input topic keeps its first position. Share groups preserve no order.
//
// A guarantee covers a newly created topic once one of its records has an output, because the service's pattern need
// not match it. A service that commits that topic's records without forwarding any gets a warning. So does a record
// that goes to another partition or topic than without faults, except in runs where the workload chooses partitions.
//
// # Records with several outputs
//
// If a record has fewer outputs than another one, or more than once may allow, a reference run gets the same records and
// no faults, and each record is compared with itself (promise.Check.CompareOutputs). If one lacks an output, a second
// reference gets the records in reverse order, so that an output that depends on a cache causes no false alarm. In real
// time and after a rollout to another release there is no such run, so missing outputs only get a note, and once allows
// no more outputs than the first records had. GET and HEAD calls aren't compared.
//
// # Exceptions
//
// unless accepts the fault kinds, and the scenario families other than pairs and sequences. A process that fails by
// itself, or is killed after its grace period, counts as crashes and replica-ends. The guarantee stays suspended until
// the end of that round. Suspended records, records deleted by retention, and records that a share group archived
// because of faults don't count as checked.
//
// A run without faults is held to a stricter rule: crashes, fencing, rebalances and rejected commits must not recur,
// whatever the progress. Rebalances and rejected commits don't count once a group member has exited.
//
// Without an explicit no-crash-loop, crashes count from the same time after the faults as redeliveries, or earlier
// if records are missing. The check watches for up to three minutes. A guarantee keeps at most 64 MiB of lines; more ends the run
// without a verdict.
//
// Not here: the comparison of records with outputs, and the event history (sim/service/promise); guarantees about a
// whole result (result).
package effect
