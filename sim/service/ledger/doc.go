// Package ledger (internal) says what happened to the records of a run. It blames nobody and words nothing: package identity derives from it
// what baselines match, and package causes what reports say.
//
// A [History] collects the requests of the clients and a digest of the brokers' facts while a run goes on. After a failure, a [Ledger]
// adds the inputs, outputs and faults, and traces one record:
//
//	symptom          trace           question
//	lost             [Loss]          where does the record's path end?
//	duplicated       [Duplicate]     which deliveries led to the two outputs, and why was there a second one?
//	reordered        [Reordering]    which machine swapped the two records?
//	wrong result     [Result]        which record or statement concerns the wrong row?
//
// An [Event] is one step of a trace in the form that reports show.
//
// # Invariants
//
//   - a trace has only what frames, statements, facts of the brokers, faults and the output of programs show
//   - a failure has one trace, from which both its baseline entry and its report come
//
// Not here: who is to blame (causes), what baselines match (identity), sentences (text).
package ledger
