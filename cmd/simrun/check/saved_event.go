package check

import (
	"trial/checks/history"
	"trial/clock"
)

// savedEvent is a line of a saved history. Its keys and the names of the kinds must not change.
type savedEvent struct {
	Kind  string  `json:"kind"`
	Topic topicID `json:"topic,omitzero"`
	eventFields
}

// eventFields is history.Event, so a new field there needs a key here.
type eventFields struct {
	Seq         int64            `json:"-"`
	At          clock.Instant    `json:"at,omitzero"`
	Kind        history.Kind     `json:"-"`
	Acks        int8             `json:"acks,omitzero"`
	Idempotent  bool             `json:"idempotent,omitzero"`
	Committed   bool             `json:"committed,omitzero"`
	Client      int32            `json:"client,omitzero"`
	Op          int64            `json:"op,omitzero"`
	Topic       history.TopicID  `json:"-"`
	Partition   int32            `json:"partition,omitzero"`
	LeaderEpoch int32            `json:"leaderEpoch,omitzero"`
	Offset      int64            `json:"offset,omitzero"`
	Record      history.RecordID `json:"record,omitzero"`
	Key         uint64           `json:"key,omitzero"`
	Session     int32            `json:"session,omitzero"`
	Bytes       int32            `json:"bytes,omitzero"`
	Query       int64            `json:"query,omitzero"`
	Timestamp   int64            `json:"timestamp,omitzero"`
	MaxInFlight int16            `json:"maxInFlight,omitzero"`
	Outcome     history.Outcome  `json:"outcome,omitzero"`
	Tombstone   bool             `json:"tombstone,omitzero"`
	Label       history.Label    `json:"label,omitzero"`
	Bad         string           `json:"bad,omitzero"`
	Why         string           `json:"why,omitzero"`
	Txn         int64            `json:"txn,omitzero"`
	Amount      int32            `json:"amount,omitzero"`
	Group       int32            `json:"group,omitzero"`
	From        history.RecordID `json:"from,omitzero"`
	Generation  int32            `json:"generation,omitzero"`
	Err         int16            `json:"err,omitzero"`
	Commit      bool             `json:"commit,omitzero"`
	Foreign     bool             `json:"foreign,omitzero"`
	Lagging     bool             `json:"lagging,omitzero"`
	Renumbered  bool             `json:"renumbered,omitzero"`
	Disputed    bool             `json:"disputed,omitzero"`
	Careful     bool             `json:"careful,omitzero"`
	Again       bool             `json:"again,omitzero"`
}

// kindNames lacks DeliveredAgain, which an unabridged history does not have.
var kindNames = [...]string{
	history.SendInvoked: "send-invoked", history.SendAttempt: "send-attempt", history.SendDone: "send-done",
	history.Delivered: "delivered", history.Positioned: "positioned", history.ListInvoked: "list-invoked",
	history.ListDone: "list-done", history.FetchInvoked: "fetch-invoked", history.FetchDone: "fetch-done",
	history.AdminInvoked: "admin-invoked", history.AdminDone: "admin-done", history.ClientStarted: "client-started",
	history.ClientCrashed: "client-crashed", history.Dumped: "dumped", history.DumpEnd: "dump-end",
	history.DeleteInvoked: "delete-invoked", history.DeleteDone: "delete-done", history.TxnBegun: "txn-begun",
	history.TxnEndInvoked: "txn-end-invoked", history.TxnEndDone: "txn-end-done", history.TxnOffsets: "txn-offsets",
	history.TxnOffsetsDone: "txn-offsets-done", history.Assigned: "assigned", history.Revoked: "revoked",
	history.Lost: "lost", history.Processed: "processed", history.CommitInvoked: "commit-invoked",
	history.CommitDone: "commit-done", history.GroupOffset: "group-offset", history.CommittedDump: "committed-dump",
	history.CommittedDumpEnd: "committed-dump-end", history.TxnReady: "txn-ready", history.Fetched: "fetched",
	history.Sought: "sought", history.Paused: "paused", history.Resumed: "resumed",
}
