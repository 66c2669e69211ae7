package detruntime

// memoryEdits let a run tell which code has made each object, if GODEBUG has memprofilerate=1. See _src/runtime/det_memory.go.
var memoryEdits = []edit{
	{
		file:   "runtime/mprof.go",
		why:    "the objects of the simulator are left out, and those of simulated processes are marked",
		anchor: "func mProf_Malloc(mp *m, p unsafe.Pointer, size uintptr) {\n",
		after: "\tif gp := getg(); gp.bubble != nil && detExamined() {\n\t\tif gp.det.polls.exempt {\n\t\t\treturn\n\t\t}\n" +
			"\t\tif gp.det.process != 0 {\n\t\t\tsize |= detOfProcess\n\t\t}\n\t}\n",
	},
	{
		file:   "runtime/time.go",
		why:    "the profile shows which functions wait",
		anchor: "func timeSleep(ns int64) {\n",
		after:  "\tdetProfileSleep()\n",
	},
}
