// Package all (internal) runs all checkers of a run. The runner passes facts, faults and views as
// they happen, and the history and the disks at the end. The result is a Report.
//
// # Invariants
//
//   - the porcupine check runs last, only on data, after everything that a trace hash
//     covers
//   - violations are ordered by time; rules with no evaluation are listed with zero
//
// Not here: any rule.
package all

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/access"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/internal/blackbox"
	"trial/checks/internal/blackbox/linear"
	"trial/checks/internal/blackbox/partlog"
	"trial/checks/internal/blackbox/removal"
	"trial/checks/internal/model/isr"
	"trial/checks/internal/whitebox/allowedloss"
	"trial/checks/internal/whitebox/background"
	"trial/checks/internal/whitebox/converge"
	"trial/checks/internal/whitebox/invariant"
	"trial/checks/liveness"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Panel is all checkers of one run.
type Panel struct {
	cfg        checks.Config
	invariants *invariant.Checker
	leaders    *isr.Model
	losses     *allowedloss.Tracker
	progress   *liveness.Checker
	phases     []*checks.Findings // of progress before each RestartDeadlines, and without a minority
	recovered  clock.Instant      // when all partitions must have leaders after the last fault; 0 during faults
	background background.Checker
	downgrades downgrades
	listed     listedBrokers
	groupID    func(number int32) string // see NameGroups
	quorum     *liveness.Quorum
	outside    *Outside               // nil unless FromOutside was called
	elections  *allowedloss.Elections // decides the losses in that case
	requests   Requests
	immediate  []*checks.Findings // of the checkers that report during the run
	muted      bool
	corrupted  checks.LogStates // see noteCorruption
}

// New returns the checkers for a run with this configuration.
func New(cfg checks.Config) *Panel {
	p := &Panel{cfg: cfg, invariants: invariant.New(cfg), leaders: isr.New(cfg), losses: allowedloss.New(cfg), quorum: liveness.NewQuorum(cfg.Timeouts)}
	p.background.Retries = cfg.Timeouts.Retries
	p.immediate = []*checks.Findings{p.invariants.Findings(), p.leaders.Findings()}
	return p
}

// ReadFrom gives the checkers access to the disks during the run. They need it only for the parts
// of a log that the engine has not read.
func (p *Panel) ReadFrom(d checks.Disk) {
	if p.invariants.ReadFrom(d); p.outside != nil && p.outside.KafkaLogs {
		p.elections = allowedloss.NewElections(p.cfg, d)
	}
}

// Mute ends the checks of facts. The panel still needs the facts, to decide which losses are allowed.
func (p *Panel) Mute() {
	p.muted = true
	p.invariants.Mute()
}

// AddAccess adds the checker of access. The caller gives it the facts and the responses.
func (p *Panel) AddAccess(c *access.Checker) { p.immediate = append(p.immediate, c.Findings()) }

// OnFact checks one fact of an engine.
func (p *Panel) OnFact(at clock.Instant, node engine.NodeID, inc engine.Incarnation, f engine.Fact) {
	p.requests.onFact(at, node, f)
	p.downgrades.onFact(at, f)
	p.listed.onFact(f)
	if p.outside != nil {
		if _, leftOut := f.(view.TxnMarkerLeftOut); !leftOut {
			p.elections.OnFact(at, int32(node), f)
			return
		}
	}
	p.invariants.OnFact(at, node, inc, f)
	if !p.muted && p.invariants.Logs()[checks.MetadataLog] != checks.Untrusted {
		p.leaders.OnFact(at, int32(node), f)
	}
}

// OnClientFact checks one fact of a client.
func (p *Panel) OnClientFact(at clock.Instant, f engine.Fact) {
	switch f := f.(type) {
	case history.MemberLeft:
		p.invariants.OnMemberLeft(at, &f)
	case history.MemberExpelled:
		p.invariants.OnMemberExpelled(at, &f)
	case history.LeaderSettled:
		p.invariants.OnLeaderSettled(at, &f)
	}
}

// Waits reports whether the run must continue, because a request waits for its response.
func (p *Panel) Waits() bool { return p.invariants.Waits() }

// OnFault handles one event of the fault log, right after it took effect. d shows the disks after
// it.
func (p *Panel) OnFault(e *checks.FaultEvent, d checks.Disk) {
	if p.outside != nil {
		p.elections.OnFault(e)
	} else {
		p.invariants.OnFault(e)
		p.leaders.OnFault(e)
	}
	p.requests.onFault(e)
	p.noteCorruption(e)
	p.quorum.OnFault(e)
	p.losses.OnFault(e, d)
	if e.Kind == checks.HealAll {
		p.progress = liveness.New(e.At, p.cfg.Timeouts)
		p.recovered = p.progress.Deadlines().V3
	}
}

// OnUnparked extends the checkers' deadlines by d, for which the idle cluster's session, quorum and replica lag timeouts were paused.
func (p *Panel) OnUnparked(now clock.Instant, d clock.Duration) {
	p.invariants.OnUnparked(now, d)
	p.leaders.OnUnparked(now, d)
}

// BeforeFileChange must be called before a node truncates, removes or renames a file.
func (p *Panel) BeforeFileChange(path string, d checks.Disk) { p.losses.BeforeFileChange(path, d) }

// OnStored must be called before a small file beside the logs gets its final name.
func (p *Panel) OnStored(f *invariant.StoredFile) { p.invariants.OnStored(f) }

// Follow gives the checkers the history during the run. Without it they do not know which records
// may be deleted from the front of a log. Call it before the first fact.
func (p *Panel) Follow(h *history.History) {
	p.invariants.Follow(removal.New(h, p.cfg.EpochMs, p.cfg.FirstOffset))
}

// AddClient extends the deadlines for a client that is not in the configuration: by its
// request.timeout.ms and by the longest time until it stops retrying.
func (p *Panel) AddClient(request, longest clock.Duration) {
	t := p.cfg.Timeouts.WithDefaults()
	p.cfg.Timeouts.Request, p.cfg.Timeouts.LongestClient = max(t.Request, request), max(t.LongestClient, longest)
}

// AddExternalClient says that the run has a client that is not Trial's.
func (p *Panel) AddExternalClient() { p.invariants.AddExternalClient() }

// AllowMarkers tells the checkers for which producer ids clients have sent transaction markers.
func (p *Panel) AllowMarkers(byClient func(producer int64) bool) {
	p.invariants.MarkedByClient = byClient
}

// AddGroupMember extends the deadlines for a member of a group that is not in the configuration: by the
// longest time until the group is stable after a change. mixed means that the group has members of both
// protocols.
func (p *Panel) AddGroupMember(group int32, settle clock.Duration, mixed bool) {
	t := p.cfg.Timeouts.WithDefaults()
	p.cfg.Timeouts.Group = max(t.Group, settle)
	if mixed && !slices.Contains(p.cfg.Migrating, group) {
		p.cfg.Migrating = append(slices.Clone(p.cfg.Migrating), group)
	}
}

// AddOffsetRetention lets the offsets of a group expire after the retention time that a test's consumer sends with its commits.
func (p *Panel) AddOffsetRetention(group int32, retention clock.Duration) {
	others, kept := p.cfg.OffsetsKept, max(retention-p.cfg.ClockSkew, 1)
	p.cfg.OffsetsKept = func(g int32) (least clock.Duration) {
		if others != nil {
			least = others(g)
		}
		if g == group && (least == 0 || kept < least) {
			return kept
		}
		return least
	}
}

// AddTransactions extends the deadlines for a transactional producer that is not in the configuration: by
// the longest time until the coordinator aborts its transaction.
func (p *Panel) AddTransactions(longest clock.Duration) {
	t := p.cfg.Timeouts.WithDefaults()
	p.cfg.Timeouts.Transaction = max(t.Transaction, longest)
}

// Observe checks one view after healing (FaultEvent HealAll); before that it does nothing.
func (p *Panel) Observe(v *liveness.View) {
	if p.progress != nil {
		p.progress.Observe(v)
		stuck := func(k liveness.Partition) bool { return k.MayBeOffline && k.Leader >= 0 && k.HW < k.LEO } // its writes wait for their timeouts
		p.invariants.OnSettled(v.At, p.progress.Settled() && !slices.ContainsFunc(v.Partitions, stuck))
	}
}

// ObserveIsolated checks, at any time, the voters that receive nothing from a majority.
func (p *Panel) ObserveIsolated(at clock.Instant, voters []liveness.Isolated) {
	p.quorum.Observe(at, voters)
}

// Settled reports whether every liveness rule held in the latest view.
func (p *Panel) Settled() bool { return p.progress != nil && p.progress.Settled() }

// Deadlines returns the instants from which the liveness rules must hold.
func (p *Panel) Deadlines() (d liveness.Deadlines, healed bool) {
	if p.progress == nil {
		return d, false
	}
	return p.progress.Deadlines(), true
}

// ChangeTopic changes what the rules assume of a topic from now on. Config.Later must return a later topic with the change, too.
func (p *Panel) ChangeTopic(name string, change func(*checks.Topic)) {
	for i := range p.cfg.Topics { // the checkers share this list
		if t := &p.cfg.Topics[i]; t.Name == name {
			change(t)
		}
	}
	p.invariants.ChangeTopic(name, change)
}

// Failed reports whether a white-box rule was violated: the run can stop.
func (p *Panel) Failed() bool {
	return slices.ContainsFunc(p.immediate, (*checks.Findings).Fails)
}

// QuorumDataLoss returns the committed metadata that the quorum has lost, because its voters lost their
// disks; nil if there is none.
func (p *Panel) QuorumDataLoss(d checks.Disk) *allowedloss.QuorumDataLoss {
	p.losses.OnSplit(p.invariants.WhyUntrusted())
	return p.losses.QuorumDataLoss(d)
}

// Stuck reports whether damage in the log of a partition's leader stops replication; see
// allowedloss.Tracker.
func (p *Panel) Stuck(name string, leader int32, replicas []int32, d checks.Disk) bool {
	return p.losses.Stuck(name, leader, replicas, d)
}

// OnCorruptRead is called when the final read of a partition stops at a corrupt record.
func (p *Panel) OnCorruptRead(name string, leader int32, replicas []int32, d checks.Disk) {
	p.losses.OnCorruptRead(name, leader, replicas, d)
}

// HasDamage reports whether a partition has damage that no process has noticed yet.
func (p *Panel) HasDamage(name string, d checks.Disk) bool { return p.losses.HasDamage(name, d) }

// Losses returns the losses that elections have allowed so far. The caller must not change them.
func (p *Panel) Losses() []checks.Loss {
	if p.outside != nil {
		return p.elections.Losses()
	}
	return p.invariants.Losses()
}

// allLosses adds the metadata, and the losses that the disks show.
func (p *Panel) allLosses(d checks.Disk) *allowedloss.Losses {
	p.losses.OnSplit(p.invariants.WhyUntrusted())
	losses := p.losses.Losses(p.Losses(), d)
	if p.outside != nil && !p.outside.KRaft {
		losses.Metadata = p.elections.Metadata()
	}
	return losses
}

// Violations returns the violations of white-box rules so far.
func (p *Panel) Violations() (all []checks.Violation) {
	for _, f := range p.immediate {
		all = append(all, f.Violations()...)
	}
	slices.SortStableFunc(all, func(a, b checks.Violation) int {
		return cmp.Or(cmp.Compare(a.At, b.At), checks.CompareRules(a.Rule, b.Rule))
	})
	return all
}

// End is the input for the checks at the end of a run.
type End struct {
	At      clock.Instant
	History *history.History
	Disk    checks.Disk
	Late    []checks.LateRequest
	Images  []converge.Image
	// External is the history of external clients, or nil. Unchecked are era ends that apply to it alone.
	External  *history.History
	Unchecked []checks.EraEnd
	Shares    *Shares // nil without share groups
	// Quiescent says that the cluster is healed and idle, so that replicas must be equal.
	Quiescent bool
	Search    linear.Options
	// NoSearch skips the porcupine check, the final check of compacted logs, and the count of
	// records that cannot be read.
	NoSearch bool
}

// Report is the result of all checkers.
type Report struct {
	Violations   []checks.Violation
	Evaluations  []checks.Evaluation
	Excused      checks.Excused
	Weaknesses   []checks.Weakness
	Losses       *allowedloss.Losses
	Allowances   checks.Allowances // the input of the checkers of histories
	Allowed      []checks.Allowed
	Stats        partlog.Stats
	Search       *linear.SearchResult
	Logs         checks.LogStates
	WhyUntrusted string // why the metadata log is untrusted; "" if it is not
}

// End runs the checks that need the whole run.
func (p *Panel) End(e End) *Report {
	if !e.NoSearch {
		p.invariants.AtEnd(e.At)
	}
	losses := p.allLosses(e.Disk)
	a := p.allowances(&e, losses)
	if a.Described {
		e.History = e.History.Edited(doubtRefusal)
	}
	seen := blackbox.Check(e.History, a)
	logs := p.logsAfter(losses)
	found := []*checks.Findings{external(&e, logs, a), checkShares(&e, logs, &a), p.quorum.Findings()}
	if p.progress != nil {
		p.progress.Findings().Discard(logs)
		p.background.Findings().Discard(logs)
		found = append(found, p.progress.Findings(), p.background.Findings())
	}
	for _, f := range p.phases {
		f.Discard(logs)
		found = append(found, f)
	}
	if e.Quiescent && logs.Allow("C1") && (p.outside == nil || p.outside.KafkaLogs) {
		stuck := func(name string, leader int32, replicas []int32) bool {
			return p.losses.Stuck(name, leader, replicas, e.Disk)
		}
		found = append(found, converge.Check(e.At, bytes.Intact(e.Disk), p.replicas(losses, seen.History, a.Jumps.Until(e.At), stuck), e.Images))
	}
	r := &Report{Losses: losses, Allowances: a, Weaknesses: weaknessesOf(&a), Allowed: seen.Allowed, Excused: seen.Excused, Stats: seen.Stats, Logs: logs, WhyUntrusted: p.invariants.WhyUntrusted()}
	if !e.NoSearch {
		r.Allowed = append(r.Allowed, p.losses.Unreadable(losses, seen.History, e.Disk)...)
		r.Search = seen.Search(e.Search)
	}
	r.Violations = append(p.Violations(), seen.Violations...)
	for _, f := range found {
		r.Violations = append(r.Violations, f.Violations()...)
	}
	slices.SortStableFunc(r.Violations, func(a, b checks.Violation) int { return cmp.Compare(a.At, b.At) })
	counts := [][]checks.Evaluation{seen.Evaluations}
	for _, f := range append(found, p.immediate...) {
		counts = append(counts, f.Evaluations())
		r.Excused.Add(f.Excused)
	}
	r.Evaluations = checks.MergeEvaluations(counts...)
	return r
}

// external checks the history of external clients. Without reliable metadata, their allowed losses are unknown.
func external(e *End, logs checks.LogStates, a checks.Allowances) *checks.Findings {
	if e.External == nil || logs[checks.MetadataLog] != checks.Complete {
		return &checks.Findings{}
	}
	a.Ends = slices.Concat(a.Ends, e.Unchecked)
	return partlog.CheckExternal(e.External, &a)
}

// replicas returns the logs that must be equal: every partition on its replicas, and the metadata
// log on all brokers.
func (p *Panel) replicas(b *allowedloss.Losses, h *history.History, jumped clock.Duration, stuck func(name string, leader int32, replicas []int32) bool) []converge.Group {
	list := []converge.Group{{Dir: bytes.MetadataDir, Nodes: p.cfg.Brokers, Growing: true}}
	for i := range b.Metadata.Partitions {
		part := &b.Metadata.Partitions[i]
		last := part.Last() // without a leader no replica can catch up; V3 requires one
		if !b.Metadata.Removed(part.Key.Topic) && last.Leader >= 0 && !stuck(part.Name(), last.Leader, last.Replicas) {
			g := converge.Group{Dir: part.Name(), Nodes: last.Replicas, Start: p.invariants.DivergedBelow(part.Key), Growing: part.TopicName == checks.GroupTopic || part.TopicName == checks.TxnTopic || part.TopicName == checks.ShareTopic}
			if p.outside != nil {
				g.Start = p.elections.DivergedBelow(part.Key)
			}
			if t := p.cfg.Topic(part.TopicName); t.Compacted {
				g.Compacted = &converge.Compacted{Topic: t, EpochMs: p.cfg.EpochMs + jumped.Ms(), Replaced: replaced(h, b, part.Key, g.Growing)}
				if g.Growing || t.AppendTime || t.TimeTypeChanges { // brokers set the timestamps, and their clocks may be ahead
					g.Compacted.EpochMs += p.cfg.ClockSkew.Ms()
				}
			}
			list = append(list, g)
		}
	}
	return list
}
