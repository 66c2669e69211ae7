// Package mutant has the ids of the mutants: historical bugs that can be enabled in one instance of
// a correct engine, to prove that a checker detects them.
//
// A mutant has one form everywhere in the engine and the clients. At the place of the original mistake
// there is a call whose name begins with bug and the id:
//
//	if f.leo < p.epochStart && !p.bugREP04() { ... }
//
// The function is in a file mutants*.go of the same package, the only files that import this package.
// It begins with a condition such as
//
//	if !mutant.Enabled || p.mutant != mutant.REP04 { return false }
//
// If a value is wrong instead of a decision, the function gets the correct value and returns it unless
// the mutant is active. A test in tools/tidy checks the form.
//
// A binary without the build tag mutants does not contain the bug at all. Configurations have the id
// as a string.
//
// # Invariants
//
//   - Enabled is a constant; without the tag the code of every mutant is removed
//   - a run has only one mutant, which is active in all of its nodes
//
// Not here: the bugs themselves (files mutants*.go of the engine and the clients), the search for
// seeds that reveal them (package sim/cluster).
package mutant

// The ids in the catalogue of historical bugs.
const (
	REP01 = "REP-01"
	REP02 = "REP-02"
	REP03 = "REP-03"
	REP04 = "REP-04"
	REP05 = "REP-05"
	REP06 = "REP-06"
	REP07 = "REP-07"
	REP09 = "REP-09"
	REP11 = "REP-11"
	REP12 = "REP-12"
	REP13 = "REP-13"
	REP14 = "REP-14"
	REP15 = "REP-15"
	REP16 = "REP-16"
	REP17 = "REP-17"
	REP18 = "REP-18"
	REP19 = "REP-19"
	REP20 = "REP-20"
	REP21 = "REP-21"
	REP22 = "REP-22"
	REP23 = "REP-23"
	REP24 = "REP-24"
	REP25 = "REP-25"
	REP27 = "REP-27"
	REP28 = "REP-28"
	REP29 = "REP-29"
	REP30 = "REP-30"
	REP31 = "REP-31"
	REP32 = "REP-32"
	LOG01 = "LOG-01"
	LOG02 = "LOG-02"
	LOG03 = "LOG-03"
	LOG04 = "LOG-04"
	LOG05 = "LOG-05"
	LOG06 = "LOG-06"
	LOG07 = "LOG-07"
	LOG08 = "LOG-08"
	LOG10 = "LOG-10"
	LOG11 = "LOG-11"
	LOG12 = "LOG-12"
	LOG13 = "LOG-13"
	LOG15 = "LOG-15"
	LOG16 = "LOG-16"
	LOG17 = "LOG-17"
	LOG18 = "LOG-18"
	CTL01 = "CTL-01"
	CTL02 = "CTL-02"
	CTL03 = "CTL-03"
	CTL04 = "CTL-04"
	CTL05 = "CTL-05"
	CTL06 = "CTL-06"
	CTL09 = "CTL-09"
	CTL10 = "CTL-10"
	CTL11 = "CTL-11"
	CTL12 = "CTL-12"
	CTL13 = "CTL-13"
	CTL14 = "CTL-14"
	CLI03 = "CLI-03"
	IDM01 = "IDM-01"
	IDM02 = "IDM-02"
	IDM04 = "IDM-04"
	IDM05 = "IDM-05"
	IDM06 = "IDM-06"
	IDM07 = "IDM-07"
	IDM08 = "IDM-08"
	IDM09 = "IDM-09"
	IDM10 = "IDM-10"
)

// The ids of transaction bugs: in the coordinator (engine/kafka/txn) and in partitions.
const (
	TXN01 = "TXN-01"
	TXN02 = "TXN-02"
	TXN03 = "TXN-03"
	TXN04 = "TXN-04"
	TXN05 = "TXN-05"
	TXN07 = "TXN-07"
	TXN08 = "TXN-08"
	TXN09 = "TXN-09"
	TXN10 = "TXN-10"
	TXN11 = "TXN-11"
	TXN14 = "TXN-14"
	TXN15 = "TXN-15"
	TXN16 = "TXN-16"
	TXN17 = "TXN-17"
	TXN18 = "TXN-18"
	TXN20 = "TXN-20"
	TXN21 = "TXN-21"
)

// The ids of synthetic bugs. There is one for each rule that no historical bug violates, and it is
// named after the rule.
const (
	SynL5  = "SYN-L5"
	SynL6  = "SYN-L6"
	SynL11 = "SYN-L11"
	SynA1  = "SYN-A1"
	SynA2  = "SYN-A2"
	SynA3  = "SYN-A3"
	SynA4  = "SYN-A4"
	SynA5  = "SYN-A5"
	SynC3  = "SYN-C3"
	SynG9  = "SYN-G9"
	SynV2  = "SYN-V2"
	SynV3  = "SYN-V3"
	SynV8  = "SYN-V8"
	SynV10 = "SYN-V10"
	SynW5  = "SYN-W5"
	SynW14 = "SYN-W14"
	SynW17 = "SYN-W17"
	SynW19 = "SYN-W19"
	SynW20 = "SYN-W20"
)

// The ids of invented bugs after which the state in the memory of a node, or a response to a client,
// differs from the committed log.
const (
	Syn01 = "SYN-01"
	Syn03 = "SYN-03"
	Syn04 = "SYN-04"
	Syn05 = "SYN-05"
	Syn06 = "SYN-06"
	Syn08 = "SYN-08"
	Syn09 = "SYN-09"
	Syn10 = "SYN-10"
)

// The ids of invented bugs after which the engine enforces a timeout too late, or never.
const (
	Syn12 = "SYN-12"
	Syn13 = "SYN-13"
)

// The ids of invented bugs after which a broker uses other configs than those in the metadata.
const (
	Syn14 = "SYN-14"
	Syn15 = "SYN-15"
)

// The ids of invented bugs after which a file beside the logs contains too much, or something that should end
// never does.
const (
	Syn16 = "SYN-16"
	Syn17 = "SYN-17"
	Syn18 = "SYN-18"
	Syn19 = "SYN-19"
	Syn20 = "SYN-20"
	Syn21 = "SYN-21"
	Syn22 = "SYN-22"
	Syn23 = "SYN-23"
	Syn24 = "SYN-24"
	Syn25 = "SYN-25"
	Syn26 = "SYN-26"
	Syn27 = "SYN-27"
)

// Syn28 is an invented bug after which a changed subscription takes effect too late.
const Syn28 = "SYN-28"

// The ids of bugs in the group coordinator.
const (
	GRP01 = "GRP-01"
	GRP02 = "GRP-02"
	GRP03 = "GRP-03"
	GRP04 = "GRP-04"
	GRP06 = "GRP-06"
	GRP07 = "GRP-07"
	GRP08 = "GRP-08"
	GRP09 = "GRP-09"
	GRP10 = "GRP-10"
	GRP11 = "GRP-11"
	GRP12 = "GRP-12"
	GRP13 = "GRP-13"
	GRP14 = "GRP-14"
	GRP15 = "GRP-15"
	GRP16 = "GRP-16"
	OFF01 = "OFF-01"
	OFF02 = "OFF-02"
	OFF03 = "OFF-03"
	OFF05 = "OFF-05"
	OFF06 = "OFF-06"
	OFF07 = "OFF-07"
	OFF08 = "OFF-08"
	OFF09 = "OFF-09"
	OFF10 = "OFF-10"
	OFF11 = "OFF-11"
	OFF12 = "OFF-12"
	OFF13 = "OFF-13"
	OFF14 = "OFF-14"
	TXN12 = "TXN-12"
	TXN13 = "TXN-13"
	TXN19 = "TXN-19"
)

// Invented bugs after which a request gets no response or has no effect, or the controller forgets a replica.
const (
	Syn29 = "SYN-29"
	Syn30 = "SYN-30"
	Syn31 = "SYN-31"
)

// Invented bugs that stop writes, groups or transactions only for as long as one node is down.
const (
	Syn32 = "SYN-32"
	Syn33 = "SYN-33"
	Syn34 = "SYN-34"
)

// SynV17 is an invented bug that stops reads only for as long as a follower can't replicate.
const SynV17 = "SYN-V17"

// Invented bugs that only cost time: an error that lasts too long, a late or an early response, and needless moves of partitions.
const (
	SynR4  = "SYN-R4"
	SynV16 = "SYN-V16"
	SynR6  = "SYN-R6"
	SynG13 = "SYN-G13"
	SynG11 = "SYN-G11"
	SynR7  = "SYN-R7"
)
