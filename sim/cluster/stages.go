package cluster

import (
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// Stage is a run that you control step by step. Open creates it, with the same cluster and checkers as Run. Virtual
// time passes only while you wait. Use it from one goroutine; the same calls always give the same run. Package simtest
// adds seeds, shrinking and reports to it. Its main methods:
//
//	AwaitReady                              waits until the topics have leaders and are in sync
//	RunFor, Await                           let time pass; they return an error if a rule is violated
//	Producer, TransactionalProducer, Admin  start a client on a node that faults can name
//	Consumer, GroupConsumer, ShareConsumer  do the same for consumers
//	Fault                                   injects a fault, as in "kill leader of t-0 for 2s"
//	Kill, Stop, PowerFail, Pause, Cut       inject faults without an end
//	Start, Resume, Heal, Calm               end one of them, or all
//	Now, Leader, ISR, Controller, Up        return the state of the cluster
//	Finish                                  ends all faults, runs the last checks and returns the Result
type Stage = run.Stage

// RunOptions say how a run is observed. The zero value checks all rules. The main fields:
//
//	Trace               gets a line for each event
//	Until               stops the run after this number of events
//	BlackBox            turns off the checkers that read the state of brokers and disks
//	OnHistory, OnFault  are called for what clients observe, and for each fault
type RunOptions = run.RunOptions

// Branch forks a run at the time At. The run is identical until then, and Future selects its random choices afterwards.
type Branch = run.Branch

// Live is a Stage with guests, which are nodes for external clients. It comes from OpenLive. Its caller uses Advance to
// keep virtual time in step with another clock, and ends it with Finish. Tests use simtest.Live, which does that.
type Live = run.Live

// LimitError is the error of Stage.Await if the condition What was not met within the Limit.
type LimitError = run.LimitError

// NoTargetError reports that a valid Fault had no effect. Why gives the reason: no node currently holds the role, or
// the node is already in that state.
type NoTargetError = run.NoTargetError

// Struck reports that a Fault hit some Nodes, was Skipped, or Ended.
type Struck = run.Struck

// Acted reports that an Action was executed. Err is its error, if any.
type Acted = run.Acted

// TopicState is a topic as the controller has committed it: its Name, ID, Configs and Partitions.
type TopicState = run.TopicState

// PartitionState is a partition as the controller has committed it: its Leader, LeaderEpoch, Replicas and ISR.
type PartitionState = run.PartitionState

// ReplicaState is a replica on a running Node, with the offsets Start, HW (the high watermark) and End.
type ReplicaState = run.ReplicaState

// MemberState is one member's view of its Group: its Generation, and the partitions that it Owns.
type MemberState = run.MemberState

// PartitionOffset is an Offset in a Partition of a Topic.
type PartitionOffset = run.PartitionOffset

// Guest is an extra node in a Live run, outside the plan. Name identifies it, and its Program hosts an external client.
type Guest = world.Guest
