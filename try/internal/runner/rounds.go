package runner

import (
	"fmt"
	"slices"
	"time"

	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

// The times of a run.
const (
	joinLimit  = time.Minute     // until the services read their topics
	firstLoad  = 2 * time.Second // before the faults
	firstRest  = 6 * time.Second // in which automatic commits store the first offsets
	trickle    = time.Second     // between records after that, while faults last
	afterFault = 3 * time.Second // in which the trickle continues
)

// begin starts the services, and requires that they work with the first records.
func (r *run) begin() {
	r.start()
	r.w.AwaitLiveness()
	r.w.BeginRound()
	r.firstRecords()
	r.upgrade()
}

func (r *run) firstRecords() {
	r.w.Enter("sending the first records")
	r.enterPhase(service.Working)
	r.atStart, r.sentAtStart, r.firstSent = r.usage(), r.traffic.Sent, r.w.Now()
	if p := r.a.profile; p != nil {
		r.effects.AdoptFanouts(p.fanouts)
		r.w.Witness.Pace = p.pace
		return
	}
	r.traffic.SendLoad(r.w.Now()+firstLoad, firstShare)
	r.w.Sleep(firstLoad)
	r.settle(false)
	r.w.Accept(r.effects.CheckWorks())
}

// warmUp is what all runs of a seed have in common. It returns the replicas that are members of groups.
func (r *run) warmUp() *rounds.Replicas {
	r.begin()
	r.endIfRepeated()
	r.judge()
	r.warm = r.usage()
	r.effects.FollowSides()
	r.basePoint()
	r.addSpares()
	r.w.Sleep(firstRest)
	r.awaitCluster()
	if !r.w.Over() && r.a.profile == nil {
		r.effects.LearnOutputs()
		r.w.Accept(r.effects.LearnFields())
	}
	r.w.KeepRunning()
	r.w.SetMap(r.drawMap())
	r.w.Accept(r.noteUncalled())
	r.putStoresUnderTest()
	replicas := r.w.WatchReplicas()
	r.branchPoint()
	r.results.MarkWarm()
	return replicas
}

// play runs the services without faults, and then the rounds.
func (r *run) play() {
	replicas := r.warmUp()
	r.checkHealth()
	sent := r.traffic.Sent
	r.adoptPace()
	r.castBrokers()
	r.playSingle()
	for _, round := range r.a.Schedule {
		if r.w.Over() {
			return
		}
		if r.a.Length == search.BriefRounds {
			r.playBriefly(round)
		} else {
			r.round(round)
			r.settle(false)
		}
		r.judge()
		r.w.Injector.Shield(true)
		r.w.Accept(r.results.CheckStatements())
		r.passRound()
	}
	if r.a.Length == search.WholeLoad {
		r.playRemainder()
	}
	if !r.w.Over() {
		r.lastChecks(replicas)
		if slices.ContainsFunc(r.w.Spec.Promises, (*spec.Promise).HasOneEnd) { // a second end may come late
			r.settle(true)
			r.judge()
		}
		r.checkResult()
		r.checkWithMoreInput(r.effects.AwaitCommits)
	}
	// Some trouble takes more than the first records. This comes last, so that a plain crash loop keeps its usual report.
	if len(slices.Concat(r.a.Schedule...)) == 0 && r.traffic.Sent > sent {
		r.checkHealth()
	}
}

// checkWithMoreInput makes a check that may send further records, and then checks those.
func (r *run) checkWithMoreInput(check func()) {
	sent := r.traffic.Sent
	check()
	if r.traffic.Sent > sent {
		r.settle(false)
		r.judge()
	}
}

// passRound counts the current round, if it has passed.
func (r *run) passRound() {
	if r.w.Over() {
		return
	}
	r.w.PassRound()
	if r.a.onRound != nil {
		r.a.onRound()
	}
}

func (r *run) playRemainder() {
	r.w.Injector.Shield(false)
	defer r.w.Injector.Shield(true)
	r.traffic.Resume()
	sent := r.traffic.SendRemainder(func() {
		r.effects.Update()
		r.w.Accept(r.effects.CheckRest())
	})
	if sent {
		r.settle(false)
		r.judge()
	}
}

func (r *run) lastChecks(replicas *rounds.Replicas) {
	r.w.Enter("running the final checks")
	r.w.Accept(r.effects.AwaitRollout())
	r.watchStores()
	r.w.Accept(r.history.Finish())
	if len(r.w.Faults()) > 0 {
		r.w.Accept(r.effects.CheckAvailable())
		r.w.Accept(r.effects.CheckReplicas(replicas))
	}
	if r.w.Spec.Promised(promise.NoCrashLoop, promise.NoEndlessRebalancing) {
		r.w.TellWait("watching for crashes and rebalances")
		r.w.Await(promise.RestTime, func() bool {
			r.w.Accept(r.effects.CheckRest())
			return r.a.Length == search.BriefRounds && r.w.Rests()
		})
	}
	r.w.Accept(r.effects.CheckMemory())
	r.w.Accept(r.effects.WatchCrashes())
	r.checkWithMoreInput(func() { r.w.Accept(r.effects.AwaitRecovery()) }) // a crash loop or a dead consumer says more
	r.effects.AwaitLoops()
	if r.w.Spec.MindsRepeats() && !r.w.Over() && r.a.Length != search.BriefRounds {
		r.settle(true)
		r.judge()
	}
}

// start waits until the services are ready and read all their input. With auto.offset.reset=latest, or in a share group, they
// would skip earlier records.
func (r *run) start() {
	r.w.Enter("starting the services")
	r.w.Accept(r.effects.AwaitReady())
	r.w.Accept(r.effects.AwaitProject())
	r.w.TellWait("waiting for them to consume their topics")
	if slices.ContainsFunc(r.w.Spec.Loads, (*spec.Load).IsCommand) { // their topics are not known
		r.w.Sleep(load.CommandRest)
	}
	r.w.Await(joinLimit, func() bool {
		r.w.Accept(r.effects.CheckStarts(false))
		return r.w.Witness.Settled(r.w.Now()) && r.w.Witness.SharesStarted() && !slices.ContainsFunc(r.w.Spec.LoadsAndSteps(), func(l *spec.Load) bool { return r.w.Witness.Unread(l.Topic) })
	})
}

// firstShare returns how many records a load may send before the faults.
func firstShare(l *spec.Load) int {
	return max(min(l.Size()/5, int(l.Rate*firstLoad.Seconds())), 1)
}

// round sends records and injects faults, until these have ended.
func (r *run) round(round service.Round) {
	r.beginRound(round)
	r.traffic.SendLoad(r.w.Now()+load.RoundLoad, func(l *spec.Load) int { return (l.Size() - firstShare(l) + r.trial.perSeed - 1) / r.trial.perSeed })
	r.w.Sleep(load.RoundLoad)
	r.trickleWhile(r.faultsLast, func() {
		r.w.Sleep(trickle)
		r.watchOutage()
	})
	r.w.EndFaults()
}

// trickleWhile sends one record of each unbounded load before each pause, while a condition holds and the run goes on.
func (r *run) trickleWhile(holds func() bool, pause func()) {
	for ; holds() && !r.w.Over(); pause() {
		for k, l := range r.w.Spec.Loads {
			if !l.Finite {
				r.traffic.SendOne(k)
			}
		}
	}
}

func (r *run) beginRound(round service.Round) {
	r.w.BeginRound()
	r.w.NoDeadline = r.w.NoDeadline || r.a.Length == search.BriefRounds && round.LiftsDeadline()
	r.traffic.Resume()
	if x := r.a.Situation; x != nil {
		r.w.Enter(service.Title(x.Name))
	} else {
		r.w.Enter(fmt.Sprint("round ", r.w.Round()))
	}
	r.proof = proof{}
	round, short := round.SplitTCP()
	rounds.UseLinuxTimeouts(r.w.Stage, !short)
	r.traffic.AimCommands(round.Announced())
	r.enterPhase(service.Faulty)
	r.w.Injector.Shield(false)
	r.w.Injector.Schedule(r.w.Now(), round)
}

func (r *run) faultsLast() bool {
	return !r.w.Over() && !r.proof.ended && (r.w.Injector.Waits() || r.w.Now() < r.w.Injector.Until+afterFault || slices.ContainsFunc(r.w.Machines, (*linux.Machine).Stopping))
}

// playSingle runs such commands in a run without rounds.
func (r *run) playSingle() {
	if len(r.a.Schedule) > 0 || !r.traffic.AwaitsSingle() {
		return
	}
	r.traffic.AimCommands(nil)
	r.w.Sleep(load.CommandRest)
	r.settle(false)
	r.w.Accept(r.effects.CheckWorks())
	r.judge()
	r.w.Sleep(firstRest)
	r.w.SetMap(r.drawMap())
}

// settle waits for the effects. If a sudden kill has come after the other faults, it waits again, as after them.
func (r *run) settle(thorough bool) {
	j := &r.w.Injector
	r.w.Accept(r.effects.Settle(thorough))
	r.w.Await(time.Duration(service.LongestRound), func() bool { return !j.AwaitsSudden() })
	if _, end := j.Sudden(); end > r.recovered {
		r.recovered = end
		r.w.Sleep(end + afterFault - r.w.Now())
		r.w.EndFaults()
		missing := r.effects.Update()
		if missing == 0 || r.w.Now() <= end+afterFault { // otherwise the first wait has given up on its records
			r.w.Accept(r.effects.Settle(thorough))
		}
	}
}

func (r *run) judge() {
	r.w.Accept(r.effects.AwaitOutputs(r.results.OutputsWithoutFaults))
	r.w.Accept(r.effects.Judge())
	r.w.Accept(r.history.Check())
}

// checkResult checks the promises about the whole result, for the load so far.
func (r *run) checkResult() {
	was := r.w.Injector.Shield(true)
	defer r.w.Injector.Shield(was)
	r.w.Accept(r.results.CheckStatements())
	r.w.Accept(r.results.CheckSameResult())
}
