package service

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// form is a kind of random faults.
type form struct {
	kind        string
	action      faults.Action
	class       string
	moment      faults.RequestFault
	least, most int64 // duration in milliseconds
	// clients is the weight among the faults of a seed with simulated clients, and machines is that in simtest.Live. There,
	// plain ends weigh most, because the effects of a Go service have no moments. Long faults weigh least, because their
	// machine can have no other fault meanwhile. The rounds of programs have each form whose machines is not 0.
	clients, machines int
}

// The moments at which a fault shows most. A call is an effect.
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

// ofDependency is the class of a form that hits a service on which others depend.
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

func tenths(ms int64) clock.Duration { return clock.Ms(ms / 100 * 100) }
