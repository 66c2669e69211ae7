package service

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// form is the template of a random fault. A seed chooses its target, start and duration.
type form struct {
	kind        string
	action      faults.Action
	class       string
	moment      faults.RequestFault
	least, most int64 // duration in milliseconds
	// clients is the weight of the form in tests with simulated clients.
	clients int
	// machines is its weight in simtest.Live. Kills and stops at any time have the highest weights, because a fault cannot wait for
	// a function call of a Go service. Long faults have the lowest, because they block other faults of their machine.
	// simrun try uses each form with a weight above 0.
	machines int
}

// A fault can wait for one of these steps of a client. An effect counts as a call.
var (
	anyTime      faults.RequestFault
	beforeSend   = faults.RequestFault{When: faults.Before, Kind: faults.SendRequest}
	afterSend    = faults.RequestFault{When: faults.After, Kind: faults.SendRequest}
	beforeCommit = faults.RequestFault{When: faults.Before, Kind: faults.CommitRequest}
	afterCommit  = faults.RequestFault{When: faults.After, Kind: faults.CommitRequest}
	beforeEffect = faults.RequestFault{When: faults.Before, Kind: faults.CallRequest}
	afterEffect  = faults.RequestFault{When: faults.After, Kind: faults.CallRequest}
	afterRecords = faults.RequestFault{When: faults.After, Kind: faults.FetchRequest}
)

// Durations that outlast Kafka's default timeouts, in milliseconds.
const (
	pastSession     = 52_000
	pastTransaction = 72_000
	pastDelivery    = 125_000
)

// forms begins with the faults that are the easiest to understand, because rapid shrinks toward them. Stored inputs of the fuzzer
// and of rapid contain positions in this table.
var forms = []form{
	{Crashes, faults.Kill, "", afterCommit, 100, 3000, 4, 8},
	{Crashes, faults.Kill, "", beforeCommit, 100, 3000, 4, 8},
	{Crashes, faults.Kill, "", beforeEffect, 100, 3000, 2, 0},
	{Crashes, faults.Kill, "", afterEffect, 100, 3000, 2, 0},
	{Crashes, faults.Kill, "", beforeSend, 100, 3000, 2, 8},
	{Crashes, faults.Kill, "", afterSend, 100, 3000, 1, 0},
	{Crashes, faults.Kill, "", anyTime, 100, 8000, 1, 72},
	{Deployments, faults.Stop, "", anyTime, 100, 3000, 1, 48},
	{Deployments, faults.Stop, "", afterRecords, 100, 3000, 1, 0},
	{Crashes, faults.Pause, "", beforeEffect, pastSession, 60_000, 4, 0},
	{Crashes, faults.Pause, "", beforeSend, pastSession, 60_000, 3, 1},
	{Crashes, faults.Pause, "", beforeCommit, pastSession, 60_000, 4, 1},
	{Crashes, faults.Pause, "", anyTime, 1000, 20_000, 1, 0},
	{Network, faults.Hold, plan.HeartbeatClass, afterRecords, pastSession, 90_000, 4, 0},
	{Network, faults.Hold, plan.HeartbeatClass, anyTime, 1000, 60_000, 1, 0},
	{Network, faults.Hold, "produce", beforeSend, pastTransaction, 80_000, 1, 0},
	{Network, faults.Hold, "end-txn", afterSend, pastTransaction, 80_000, 1, 0},
	{Network, faults.Cut, "", beforeCommit, pastSession, 70_000, 1, 0},
	{Network, faults.Cut, "", anyTime, 500, 14_000, 1, 8},
	{Network, faults.Reset, "", afterRecords, 0, 0, 1, 0},
	// No other fault aborts a transaction while its producer and its consumer both continue.
	{AllFaults, faults.Deny, faults.DenyWrite, beforeSend, 100, 1000, 9, 0},
	// A seed has the faults of its scenario for brokers.
	{Brokers, faults.Stop, "", anyTime, 500, 5000, 0, 8},
	{Brokers, faults.Kill, "", anyTime, 500, 12_000, 0, 8},
	{Brokers, faults.Pause, "", anyTime, 1000, 14_000, 0, 8},
	{Brokers, faults.Cut, "", anyTime, 500, 14_000, 0, 0},
	{Brokers, faults.Hold, plan.HeartbeatClass, anyTime, 1000, 14_000, 0, 0},
	{Brokers, faults.Power, "", anyTime, 500, 12_000, 0, 0},
}

// ofDependency marks a form that hits a dependency, such as a database.
const ofDependency = "dependency"

// machineForms are the forms that simulated clients do not have.
var machineForms = []form{
	{Crashes, faults.Power, "", afterCommit, 500, 8000, 0, 4},
	{Crashes, faults.Power, "", afterSend, 500, 8000, 0, 4},
	{Crashes, faults.Stall, "", anyTime, 3000, 20_000, 0, 8},
	{Crashes, faults.Kill, ofDependency, anyTime, 500, 12_000, 0, 8},
	{Crashes, faults.Power, ofDependency, anyTime, 500, 12_000, 0, 8},
	{Deployments, faults.Stop, ofDependency, anyTime, 500, 5000, 0, 8},
	{Network, faults.Cut, "", anyTime, pastDelivery, 135_000, 0, 2},
	{Network, faults.Clog, "", anyTime, 500, 8000, 0, 8},
	{Network, faults.Slow, "", anyTime, 1000, 8000, 0, 8},
	{Network, faults.Reset, "", anyTime, 0, 0, 0, 8},
	{Network, faults.Reset, "", afterSend, 0, 0, 0, 8}, // the client does not learn the result
	{AllFaults, faults.Refuse, "", anyTime, 2000, 8000, 0, 8},
}

// weighted repeats each form as often as its weight says.
func weighted(list []form, weight func(form) int) (pool []form) {
	for _, x := range list {
		pool = append(pool, slices.Repeat([]form{x}, weight(x))...)
	}
	return pool
}

// tenths rounds milliseconds down to tenths of a second.
func tenths(ms int64) clock.Duration { return clock.Ms(ms / 100 * 100) }
