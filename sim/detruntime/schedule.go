package detruntime

// scheduleEdits let only one goroutine of a bubble run at a time, the holder of a token, and
// let the seed choose the next one. Preemption and the garbage collector do not pass on the
// token. See _src/runtime/det_schedule.go.
var scheduleEdits = []edit{
	{
		file:   "runtime/synctest.go",
		why:    "state of a deterministic bubble",
		anchor: "type synctestBubble struct {\n",
		after:  "\tdet detState\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "ready: a goroutine that was woken waits for the token",
		anchor: "\trunqput(mp.p.ptr(), gp, next)\n\twakep()\n\treleasem(mp)\n",
		before: "\tif detEnqueue(gp) {\n\t\treleasem(mp)\n\t\treturn\n\t}\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "newproc: a new goroutine waits for the token",
		anchor: "\t\trunqput(pp, newg, true)\n\n\t\tif mainStarted {\n",
		before: "\t\tif detEnqueue(newg) {\n\t\t\treturn\n\t\t}\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "goschedImpl: Gosched passes on the token, a preemption does not",
		anchor: "\tdropg()\n\tif preempted && sched.gcwaiting.Load() {\n",
		text:   "\tdropg()\n\tif !preempted && detYield(gp) {\n\t\tschedule()\n\t}\n\tif preempted && sched.gcwaiting.Load() {\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "goschedguarded_m: the runtime yields while it clears memory, which counts as a preemption",
		anchor: "\t\tgogo(&gp.sched) // never return\n\t}\n\tgoschedImpl(gp, false)\n",
		text:   "\t\tgogo(&gp.sched) // never return\n\t}\n\tgoschedImpl(gp, gp.bubble != nil)\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "goyield_m: a handover of a lock passes on the token",
		anchor: "\tdropg()\n\trunqput(pp, gp, false)\n\tschedule()\n",
		text:   "\tdropg()\n\tif detYield(gp) {\n\t\tschedule()\n\t}\n\trunqput(pp, gp, false)\n\tschedule()\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "park_m: a goroutine that begins to wait releases the token",
		anchor: "\t// N.B. Not using casGToWaiting here because the waitreason is\n\t// set by park_m's caller.\n",
		before: "\tdetReleased := detPark(gp)\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "park_m: the goroutine does not have to wait",
		anchor: "\t\t\texecute(gp, true) // Schedule it back, never returns.\n",
		before: "\t\t\tdetUnpark(bubble, gp, detReleased)\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "park_m: the goroutine waits, the next one runs",
		anchor: "\tif bubble != nil {\n\t\tbubble.decActive()\n\t}\n\n\tschedule()\n",
		text:   "\tif bubble != nil {\n\t\tbubble.decActive()\n\t}\n\tdetParked(bubble, detReleased)\n\n\tschedule()\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "goexit0: a goroutine that ends passes on the token",
		anchor: "\tgdestroy(gp)\n\tschedule()\n",
		text:   "\tdetB := detExit(gp)\n\tgdestroy(gp)\n\tdetExited(detB)\n\tschedule()\n",
	},
	{
		file:   "runtime/coro.go",
		why:    "a coroutine switch passes the token to the other side",
		anchor: "\tsetGNoWB(&mp.curg, gnext)\n",
		before: "\tdetSwitch(bubble, gnext)\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "the race detector shuffles the run queues of the scheduler",
		anchor: "const randomizeScheduler = raceenabled\n",
		text:   "const randomizeScheduler = false\n",
	},
	{
		file:   "runtime/mgc.go",
		why:    "the garbage collector yields without passing on the token",
		anchor: "\tGosched()\n",
		text:   "\tdetGosched()\n",
		count:  all,
	},
	{
		file:   "runtime/mgcmark.go",
		why:    "the garbage collector yields without passing on the token",
		anchor: "\tGosched()\n",
		text:   "\tdetGosched()\n",
		count:  all,
	},
	{
		file:   "runtime/signal_unix.go",
		why:    "signal.Notify and signal.Stop wait for a goroutine of the runtime, which answers in real time, without passing on the token",
		anchor: "\t\tensureSigM()\n",
		after:  "\t\tgetg().det.outside = true\n",
		count:  2,
	},
	{
		file:   "runtime/signal_unix.go",
		why:    "it has answered",
		anchor: "\t\t<-maskUpdatedChan\n",
		after:  "\t\tgetg().det.outside = false\n",
		count:  2,
	},
	{
		file:   "runtime/sigqueue.go",
		why:    "signal.Stop yields while a thread receives a signal, which can be a preemption",
		anchor: "\tGosched()\n",
		text:   "\tdetGosched()\n",
		count:  2,
	},
}
