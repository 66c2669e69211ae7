package mutant

// The ids of historical bugs that were chosen and planted without knowledge of the faults, workloads
// and rules of the simulator. They measure how many unknown bugs it finds.
const (
	BLD01 = "BLD-01"
	BLD02 = "BLD-02"
	BLD03 = "BLD-03"
	BLD04 = "BLD-04"
	BLD05 = "BLD-05"
	BLD06 = "BLD-06"
	BLD07 = "BLD-07"
	BLD08 = "BLD-08"
	BLD09 = "BLD-09"
	BLD10 = "BLD-10"
	BLD11 = "BLD-11"
	BLD12 = "BLD-12"
	BLD13 = "BLD-13"
	BLD14 = "BLD-14"
	BLD15 = "BLD-15"
	BLD16 = "BLD-16"
	BLD17 = "BLD-17"
	BLD18 = "BLD-18"
	BLD19 = "BLD-19"
	BLD20 = "BLD-20"
	BLD21 = "BLD-21"
	BLD22 = "BLD-22"
	BLD23 = "BLD-23"
	BLD24 = "BLD-24"
	BLD25 = "BLD-25"
	BLD26 = "BLD-26"
	BLD27 = "BLD-27"
	BLD28 = "BLD-28"
)
