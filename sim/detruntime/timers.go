package detruntime

// timerEdits make the order of timers with the same time follow the seed. Go orders the
// timers of a bubble at random on purpose.
var timerEdits = []edit{
	{
		file:   "runtime/time.go",
		why:    "a timer of a channel takes its number when it is made: select adds timers in the order of addresses",
		anchor: "\tt.modify(when, period, f, arg, 0)\n\tt.init = true\n",
		before: "\tif detOn() {\n\t\tt.rand = detCheaprand() | 1\n\t}\n",
	},
	{
		file:   "runtime/time.go",
		why:    "other timers take one number, at the first insertion: how often a timer is inserted depends on when the heap was cleaned",
		anchor: "\t\t\tt.rand = cheaprand()\n",
		text:   "\t\t\tif !detOn() {\n\t\t\t\tt.rand = cheaprand()\n\t\t\t} else if t.rand == 0 {\n\t\t\t\tt.rand = detCheaprand() | 1\n\t\t\t}\n",
	},
	{
		file:   "runtime/time.go",
		why:    "a preemption must not decide whether stopped timers are removed",
		anchor: "\t\tif gp.preemptStop {\n",
		text:   "\t\tif gp.preemptStop && gp.bubble == nil {\n",
	},
	{
		file:   "runtime/chan.go",
		why:    "a ticker of a package variable uses virtual time",
		anchor: "\tif c.bubble != nil && getg().bubble != c.bubble {\n\t\tfatal(\"receive on",
		before: "\tif c.timer != nil && c.bubble == nil {\n\t\tdetAdopt(c)\n\t}\n",
	},
	{
		file:   "runtime/select.go",
		why:    "a ticker of a package variable uses virtual time",
		anchor: "\t\tif cas.c.bubble != nil {\n\t\t\tif getg().bubble != cas.c.bubble {\n",
		before: "\t\tif cas.c.timer != nil && cas.c.bubble == nil {\n\t\t\tdetAdopt(cas.c)\n\t\t}\n",
	},
}
