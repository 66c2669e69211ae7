// Package scripted (internal) has the clients that a test or the actions of a plan control call by call: producers, consumers,
// admins, and the processes of services. They behave as Java's clients do, and record their calls in the history.
//
// A client such as Producer outlives its process. Each incarnation has a program, such as producerProgram, which runs on the
// client's node. A call passes its work to that program, and returns a value that gets the result while virtual time passes.
//
// Not here: time, faults and the verdict (sim/cluster/run), and clients that choose their own calls (client/workload).
package scripted
