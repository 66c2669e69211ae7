package cluster

import (
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/world"
)

// DeliveryCases returns all combinations of delivery guarantees and faults.
func DeliveryCases() []DeliveryCase { return scenario.DeliveryCases() }

// Draw generates a plan from a seed. Each part of the plan has a named random stream of its own, so
// a new choice in one part does not change the others.
func Draw(seed uint64, o Options) (Plan, error) { return scenario.Draw(seed, o) }

// Override applies the options Mode, For, Set, Acks and Mutant to an existing plan, as Draw does.
// It rejects the other options, because they only affect how a plan is generated.
func Override(p *Plan, o Options) error { return scenario.Override(p, o) }

// GuestID returns the node of the i-th guest.
func GuestID(i int) engine.NodeID { return world.GuestID(i) }

// OpenLive starts a run with guests. The brokers' wall clocks begin at epochMs. It returns an error
// if the plan or a guest is not valid.
func OpenLive(p Plan, o RunOptions, epochMs int64, guests ...Guest) (*Live, error) {
	return run.OpenLive(p, o, epochMs, guests...)
}

// WithoutClients returns the plan without its clients and without faults that name clients.
func WithoutClients(p Plan) Plan { return run.WithoutClients(p) }

// ParseAction parses an action without its time, such as "send shop orders key=a value=hello".
func ParseAction(text string) (Action, error) { return plan.ParseAction(text) }

// FindQuarry returns the mutant with an id.
func FindQuarry(id string) (*Quarry, bool) { return scenario.FindQuarry(id) }

// Run executes a plan and returns its result. It panics if the plan is not valid.
func Run(p Plan, o RunOptions) Result { return run.Run(p, o) }

// FindScenario finds a scenario by name.
func FindScenario(name string) (*Scenario, bool) { return scenario.FindScenario(name) }

// Open starts a run that the caller controls, with the brokers, topics and clients of the plan. No
// virtual time has passed when it returns. It panics if the plan is not valid.
func Open(p Plan, o RunOptions) *Stage { return run.Open(p, o) }

// SeedString returns a seed as it is written in flags, plans and reports: 0x and 16 digits.
func SeedString(seed uint64) string { return plan.SeedString(seed) }

// ParseSeed parses a seed: hexadecimal with 0x, or decimal.
func ParseSeed(s string) (uint64, error) { return plan.ParseSeed(s) }

// ParsePlan parses the text of a plan and validates it. Lines that start with # are comments.
// Errors contain the line number.
func ParsePlan(text string) (Plan, error) { return plan.ParsePlan(text) }

// ParseMode parses a mode.
func ParseMode(s string) (Mode, error) { return plan.ParseMode(s) }

// Verify runs a plan twice and compares the hash, the number of events and the first violated rule.
// It returns the result of the first run, with the verdict Nondeterministic if the runs differ. The
// callbacks and the trace of the options are for the first run only.
func Verify(p Plan, o RunOptions) Result { return run.Verify(p, o) }

// GenericMode returns the mode of a seed in a seed search: one half of the seeds has mode budget,
// the other half unbounded.
func GenericMode(seed uint64) Mode { return scenario.GenericMode(seed) }

// ShellWord quotes an argument for a shell if necessary.
func ShellWord(s string) string { return scenario.ShellWord(s) }

// ReplayLine returns the command that repeats a run from its seed. It contains all options that
// differ from the defaults, because the plan depends on them.
func ReplayLine(verb string, seed uint64, o Options) string {
	return scenario.ReplayLine(verb, seed, o)
}
