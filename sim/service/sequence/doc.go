// Package sequence (internal) checks the guarantees of one run, for simrun try and Go tests alike. A front end supplies a [Run], the records and
// outputs of each [Guarantee], and a [Host] that lets time pass. After the faults it takes these steps:
//
//  1. [Wait] for missing outputs, and then for duplicates. A record counts as lost once nothing has progressed for longer than all
//     timeouts that the clients sent to the brokers.
//  2. [Guarantee.CompareOutputs] with a fault-free run, and [Guarantee.Tolerate] what the baseline accepts.
//  3. [Guarantee.Compare] the records with their outputs. A [Comparison] has the failure, or else crash windows and warnings.
//  4. If the guarantee needs no outputs, check with [Guarantee.Lapse] that the service works again.
//  5. [Host.AwaitCommits] and [Host.AwaitLoops], if a partition looks stuck or a redelivery loop may have begun.
//
// [Run.Health], [Run.Rest] and [Run.Loop] need no outputs.
//
// Go tests differ on purpose. They choose their ids, so Once fails on an output that matches no record. Their fakes may fail without
// Trial's knowledge, so crashes after the faults fail only NoCrashLoop.
//
// Not here: how records are compared and failures explained (sim/service/promise), and how faults are injected
// (sim/service/rounds).
package sequence
