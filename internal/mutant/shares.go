package mutant

// The ids of the bugs of share groups. The synthetic ones are for rules that no historical bug proves.
const (
	SHR01 = "SHR-01"
	SHR02 = "SHR-02"
	SHR03 = "SHR-03"
	SHR04 = "SHR-04"
	SHR05 = "SHR-05"
	SHR06 = "SHR-06"
	SHR07 = "SHR-07"
	SynS3 = "SYN-S3"
	SynS4 = "SYN-S4"
	SynS5 = "SYN-S5"
	SynS6 = "SYN-S6"
	SynS7 = "SYN-S7"
	SynS8 = "SYN-S8"
)
