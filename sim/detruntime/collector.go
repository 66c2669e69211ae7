package detruntime

// collectorEdits hide from a bubble when the garbage collector runs. See _src/runtime/det_collector.go.
var collectorEdits = []edit{
	{
		file:   "runtime/mheap.go",
		why:    "an object with a weak pointer lives as long as the bubble; this also holds for the values of package unique",
		anchor: "func internal_weak_runtime_registerWeakPointer(p unsafe.Pointer) unsafe.Pointer {\n",
		after:  "\tdetKeep(p)\n",
	},
	{
		file:   "runtime/mcleanup.go",
		why:    "cleanups do not run",
		anchor: "func AddCleanup[T, S any](ptr *T, cleanup func(S), arg S) Cleanup {\n",
		after:  "\tif detOn() {\n\t\treturn Cleanup{}\n\t}\n",
	},
	{
		file:   "runtime/mfinal.go",
		why:    "finalizers do not run",
		anchor: "func SetFinalizer(obj any, finalizer any) {\n",
		after:  "\tif finalizer != nil && detOn() {\n\t\treturn\n\t}\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "processors take goroutine numbers in groups, so they differ between runs",
		anchor: "\tnewg.goid = pp.goidcache\n",
		after:  "\tif newg.det.birth != 0 {\n\t\tnewg.goid = detFirstGoid + uint64(newg.det.birth)\n\t}\n",
	},
}
