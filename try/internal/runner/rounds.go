package runner

import (
	"fmt"
	"slices"
	"time"

	"trial/sim/program"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/try/internal/load"
	"trial/try/internal/spec"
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
	r.AwaitLiveness()
	r.Begins = append(r.Begins, r.Now())
	r.firstRecords()
	r.upgrade()
}

func (r *run) firstRecords() {
	r.Enter("the first records")
	r.enterPhase(service.Working)
	r.atStart, r.sentAtStart = r.usage(), r.traffic.Sent
	r.traffic.SendLoad(r.Now()+firstLoad, r.firstShare)
	r.Sleep(firstLoad)
	r.effects.Settle(false)
	r.effects.CheckWorks()
}

// warmUp is what all runs of a seed have in common. It returns the replicas that are members of groups.
func (r *run) warmUp() *rounds.Replicas {
	r.begin()
	r.effects.Judge()
	r.Sleep(firstRest)
	r.KeepRunning()
	r.Seen = r.drawMap()
	replicas := r.WatchReplicas()
	r.branchPoint()
	r.results.MarkWarm()
	return replicas
}

// play runs the services without faults, and then the rounds.
func (r *run) play() {
	replicas := r.warmUp()
	r.castBrokers()
	r.playSingle()
	for _, round := range r.a.schedule {
		if r.Over() {
			return
		}
		if r.a.length == briefRounds {
			r.playBriefly(round)
		} else {
			r.round(round)
			r.effects.Settle(false)
		}
		r.effects.Judge()
		r.results.CheckStatements()
		r.passRound()
	}
	if r.a.length == wholeLoad {
		r.playRemainder()
	}
	if !r.Over() {
		r.lastChecks(replicas)
		r.results.Check()
	}
}

// passRound counts the current round, if it has passed.
func (r *run) passRound() {
	if r.Over() {
		return
	}
	r.Passed++
	r.effects.CountRound()
	if r.a.onRound != nil {
		r.a.onRound()
	}
}

func (r *run) playRemainder() {
	r.traffic.Resume()
	sent := r.traffic.SendRemainder(func() {
		r.effects.Update()
		r.effects.CheckRest()
	})
	if sent {
		r.effects.Settle(false)
		r.effects.Judge()
	}
}

func (r *run) lastChecks(replicas *rounds.Replicas) {
	r.Enter("the last checks")
	r.AwaitRollout()
	if len(r.Faults) > 0 {
		r.CheckAvailable()
		r.CheckReplicas(replicas)
	}
	if r.Spec.Promised(promise.NoCrashLoop, promise.NoEndlessRebalancing) {
		r.Waits = "watches for crashes and rebalances"
		r.Await(promise.RestTime, func() bool {
			r.effects.CheckRest()
			return r.a.length == briefRounds && r.Rests()
		})
	}
	r.CheckMemory()
	r.effects.WatchCrashes()
	if r.Spec.MindsRepeats() && !r.Over() && r.a.length != briefRounds {
		r.effects.Settle(true)
		r.effects.Judge()
	}
}

// start waits until the services are ready and read all their input. With auto.offset.reset=latest they would skip earlier records.
func (r *run) start() {
	r.Enter("the services start")
	r.AwaitReady()
	r.AwaitProject()
	r.Waits = "waits until they read their topics"
	if slices.ContainsFunc(r.Spec.Loads, (*spec.Load).IsCommand) { // their topics are not known
		r.Sleep(load.CommandRest)
	}
	r.Await(joinLimit, func() bool {
		r.CheckStarts()
		return r.Witness.Settled(r.Now()) && !slices.ContainsFunc(r.Spec.LoadsAndSteps(), func(l *spec.Load) bool { return r.Witness.Unread(l.Topic) })
	})
}

// firstShare returns how many records a load may send before the faults.
func (r *run) firstShare(l *spec.Load) int {
	return max(min(l.Size()/5, int(l.Rate*firstLoad.Seconds())), 1)
}

// round sends records and injects faults, until these have ended.
func (r *run) round(round service.Round) {
	r.beginRound(round)
	r.traffic.SendLoad(r.Now()+load.RoundLoad, func(l *spec.Load) int { return (l.Size() - r.firstShare(l) + r.trial.perSeed - 1) / r.trial.perSeed })
	r.Sleep(load.RoundLoad)
	for r.faultsLast() {
		for k, l := range r.Spec.Loads {
			if !l.Finite {
				r.traffic.SendOne(k)
			}
		}
		r.Sleep(trickle)
	}
	r.endRound()
}

func (r *run) beginRound(round service.Round) {
	r.Rounds++
	r.traffic.Resume()
	if x := r.a.situation; x != nil {
		r.Enter(x.Name)
	} else {
		r.Enter(fmt.Sprint("round ", r.Rounds))
	}
	r.Begins = append(r.Begins, r.Now())
	r.traffic.AimCommands(round)
	r.enterPhase(service.Faulty)
	r.Injector.Schedule(r.Now(), round)
}

func (r *run) faultsLast() bool {
	return !r.Over() && (r.Injector.Waits() || r.Now() < r.Injector.Until+afterFault || slices.ContainsFunc(r.Machines, (*program.Machine).Stopping))
}

func (r *run) endRound() {
	if r.Over() {
		return
	}
	r.Programs.ForgetCrashes()
	err := r.Live.Calm()
	if err == nil {
		r.Calmed = r.Injector.Until
	}
}

// playSingle runs such commands in a run without rounds.
func (r *run) playSingle() {
	if len(r.a.schedule) > 0 || !r.traffic.AwaitsSingle() {
		return
	}
	r.traffic.AimCommands(nil)
	r.Sleep(load.CommandRest)
	r.effects.Settle(false)
	r.effects.CheckWorks()
	r.effects.Judge()
	r.Sleep(firstRest)
	r.Seen = r.drawMap()
}
