package detruntime

// machineEdits hide the machine from a bubble: a seed gives the same run on a laptop and in CI. Clients
// start goroutines for each processor, and send the host name to the broker. See _src/runtime/det_machine.go.
var machineEdits = []edit{
	{
		file:   "runtime/debug.go",
		why:    "number of processors",
		anchor: "func NumCPU() int {\n",
		after:  "\tif detHidden() {\n\t\treturn detProcessors\n\t}\n",
	},
	{
		file:   "runtime/debug.go",
		why:    "number of processors",
		anchor: "func GOMAXPROCS(n int) int {\n",
		after:  "\tif n <= 0 && detHidden() {\n\t\treturn detProcessors\n\t}\n",
	},
	{
		file:   "os/exec.go",
		why:    "libraries make ids of the process id",
		anchor: "func Getpid() int { return syscall.Getpid() }\n",
		text:   "func Getpid() int {\n\tif runtime_detHidden() {\n\t\treturn 1 << 22 // larger than all process ids of Linux\n\t}\n\treturn syscall.Getpid()\n}\n",
	},
	{
		file:   "os/sys.go",
		why:    "host name",
		anchor: "func Hostname() (name string, err error) {\n",
		before: "//go:linkname runtime_detHidden runtime.detHidden\nfunc runtime_detHidden() bool\n\n",
		after:  "\tif runtime_detHidden() {\n\t\treturn \"localhost\", nil\n\t}\n",
	},
	{
		file:   "os/sys.go",
		why:    "declares runtime_detHidden",
		anchor: "package os\n",
		after:  "\nimport _ \"unsafe\"\n",
	},
}
