package detruntime

// poolEdits switch sync.Pool off in a bubble. The garbage collector and the processor on which a
// goroutine runs decide whether a pool has an object.
var poolEdits = []edit{
	{
		file:   "sync/pool.go",
		why:    "a pool keeps nothing",
		anchor: "func (p *Pool) Put(x any) {\n",
		before: "//go:linkname runtime_detOn runtime.detOn\nfunc runtime_detOn() bool\n\n" +
			"//go:linkname runtime_detRealProcessors runtime.detRealProcessors\nfunc runtime_detRealProcessors() int\n\n",
		after: "\tif runtime_detOn() {\n\t\treturn\n\t}\n",
	},
	{
		file:   "sync/pool.go",
		why:    "a pool makes a new object each time",
		anchor: "func (p *Pool) Get() any {\n",
		after:  "\tif runtime_detOn() {\n\t\tif p.New != nil {\n\t\t\treturn p.New()\n\t\t}\n\t\treturn nil\n\t}\n",
	},
	{
		file:   "sync/pool.go",
		why:    "a pool has a part for each real processor; runtime.GOMAXPROCS can hide some",
		anchor: "\tsize := runtime.GOMAXPROCS(0)\n",
		text:   "\tsize := max(runtime.GOMAXPROCS(0), runtime_detRealProcessors())\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "libraries choose a part of their data by the number of the processor",
		anchor: "\tmp.locks++\n\treturn int(mp.p.ptr().id)\n",
		text:   "\tmp.locks++\n\tif detOf(gp) != nil {\n\t\treturn 0\n\t}\n\treturn int(mp.p.ptr().id)\n",
	},
}
