package detruntime

// pollEdits let virtual time pass while a goroutine polls in a loop. See _src/runtime/det_poll.go.
var pollEdits = []edit{
	poll("runtime/time.go", "time.Now", "func time_runtimeNow() (sec int64, nsec int32, mono int64) {\n"),
	poll("runtime/time.go", "time.Sleep(0)", "func timeSleep(ns int64) {\n\tif ns <= 0 {\n"),
	poll("runtime/proc.go", "runtime.Gosched", "func Gosched() {\n"),
	poll("runtime/select.go", "select", "func selectgo(cas0 *scase, order0 *uint16, pc0 *uintptr, nsends, nrecvs int, block bool) (int, bool) {\n"),
	poll("runtime/chan.go", "a receive", "func chanrecv(c *hchan, ep unsafe.Pointer, block bool) (selected, received bool) {\n"),
	poll("runtime/chan.go", "a send that does not wait", "func selectnbsend(c *hchan, elem unsafe.Pointer) (selected bool) {\n"),
	poll("context/context.go", "Context.Err", "func (c *cancelCtx) Err() error {\n"),
	{
		file:   "runtime/traceback.go",
		why:    "stacks show which goroutine has the token: only this one can stop virtual time",
		anchor: "\t// approx time the G is blocked, in minutes\n",
		before: "\tif gpstatus == _Grunnable && detQueued(gp) {\n\t\tstatus = \"queued\"\n\t}\n",
	},
}

// poll counts an operation as a poll.
func poll(file, what, anchor string) edit {
	return edit{file: file, why: what + " is a poll", anchor: anchor, after: "\tdetPoll()\n"}
}
