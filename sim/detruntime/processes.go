package detruntime

// processEdits let a bubble end the goroutines and timers of one simulated process, as a crash of
// the process does, or stop them for some time. See _src/runtime/det_process.go, det_kill.go and
// det_pause.go.
var processEdits = []edit{
	{
		file:   "runtime/runtime2.go",
		why:    "process and locks of a goroutine",
		anchor: "\tbubble  *synctestBubble\n",
		after:  "\tdet detGoroutine\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "newproc1: a new goroutine belongs to the process of the goroutine that starts it",
		anchor: "\t\tnewg.bubble = callergp.bubble\n",
		after:  "\t\tdetBorn(newg, callergp)\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "gdestroy also frees a goroutine that does not run",
		anchor: "\tpp := mp.p.ptr()\n\n\tcasgstatus(gp, _Grunning, _Gdead)\n",
		text:   "\tpp := mp.p.ptr()\n\n\tcasgstatus(gp, readgstatus(gp)&^_Gscan, _Gdead)\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "gdestroy: the goroutine of the thread may be another one, which continues",
		anchor: "\tdropg()\n\n\tif GOARCH == \"wasm\" {",
		text:   "\tif mp.curg == gp {\n\t\tdropg()\n\t}\n\n\tif GOARCH == \"wasm\" {",
	},
	{
		file:   "runtime/time.go",
		why:    "process of a timer",
		anchor: "type timer struct {\n",
		after:  "\tdetProcess uint32\n",
	},
	{
		file:   "runtime/time.go",
		why:    "a timer belongs to the process that makes it",
		anchor: "\tif bubble := getg().bubble; bubble != nil {\n\t\tt.isFake = true\n",
		after:  "\t\tt.detProcess = getg().det.process\n",
	},
	{
		file:   "runtime/time.go",
		why:    "the goroutine of an AfterFunc belongs to the process of the timer",
		anchor: "\t\tgp.bubble = bubble\n\t\tbubble.changegstatus(gp, _Gdead, _Grunning)\n",
		after:  "\t\tf = detTimer(gp, t, f)\n",
	},
	{
		file:   "runtime/time.go",
		why:    "the stack of the scheduler belongs to no process",
		anchor: "\t\tgp.bubble = nil\n",
		after:  "\t\tgp.det.process = 0\n",
	},
	{
		file:   "runtime/sema.go",
		why:    "notes the semaphore, which must be passed on if the goroutine ends before it runs",
		anchor: "\t\tdetFar := ",
		before: "\t\ts.g.det.sema, s.g.det.owns = uintptr(unsafe.Pointer(addr)), s.ticket != 0\n",
	},
	{
		file:   "runtime/sema.go",
		why:    "the goroutine runs",
		anchor: "\t\tif s.ticket != 0 || cansemacquire(addr) {\n",
		before: "\t\tgp.det.sema = 0\n",
	},
	{
		file:   "runtime/runtime2.go",
		why:    "stacks show which goroutines are paused",
		anchor: "var waitReasonStrings = [...]string{\n",
		after:  "\tdetPaused: \"paused process\",\n",
	},
	{
		file:   "runtime/runtime2.go",
		why:    "virtual time goes on while a process is paused",
		anchor: "var isIdleInSynctest = [len(waitReasonStrings)]bool{\n",
		after:  "\tdetPaused: true,\n",
	},
	{
		file:   "os/proc.go",
		why:    "os.Exit and log.Fatal end the simulated process",
		anchor: "func Exit(code int) {\n",
		before: "//go:linkname runtime_detExitFunc runtime.detExitFunc\nfunc runtime_detExitFunc() func(code int)\n\n",
		after:  "\tif exit := runtime_detExitFunc(); exit != nil {\n\t\texit(code)\n\t}\n",
	},
	{
		file:   "os/proc.go",
		why:    "declares runtime_detExitFunc",
		anchor: "\t\"syscall\"\n)\n",
		text:   "\t\"syscall\"\n\t_ \"unsafe\"\n)\n",
	},
	{
		file:   "os/signal/signal.go",
		why:    "a channel gets the signals of the process that calls Notify",
		anchor: "func Notify(c chan<- os.Signal, sig ...os.Signal) {\n",
		after:  "\tdetHook(c, sig, true)\n",
	},
	{
		file:   "os/signal/signal.go",
		why:    "Stop ends that",
		anchor: "func Stop(c chan<- os.Signal) {\n",
		after:  "\tdetHook(c, nil, false)\n",
	},
	{
		file:   "os/signal/signal.go",
		why:    "Reset and Ignore end that only for their own process",
		anchor: "func cancel(sigs []os.Signal, action func(int)) {\n",
		after:  "\tdetHook(nil, sigs, false)\n",
	},
	{
		file:   "context/context.go",
		why:    "a callback belongs to the process that registers it, also if another process cancels the context",
		anchor: "\ta := &afterFuncCtx{\n\t\tf: f,\n\t}\n",
		text:   "\ta := &afterFuncCtx{\n\t\tf: detCallback(f),\n\t}\n",
	},
}
