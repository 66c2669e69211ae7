package mutant

// The ids of historical bugs that were chosen for a blind test: no rule was made with them in mind.
const (
	EXT01 = "EXT-01"
	EXT02 = "EXT-02"
	EXT03 = "EXT-03"
	EXT04 = "EXT-04"
	EXT05 = "EXT-05"
	EXT06 = "EXT-06"
	EXT07 = "EXT-07"
	EXT08 = "EXT-08"
	EXT09 = "EXT-09"
	EXT10 = "EXT-10"
	EXT11 = "EXT-11"
	EXT12 = "EXT-12"
	EXT13 = "EXT-13"
	EXT14 = "EXT-14"
	EXT15 = "EXT-15"
	EXT16 = "EXT-16"
	EXT17 = "EXT-17"
	EXT18 = "EXT-18"
	EXT19 = "EXT-19"
	EXT20 = "EXT-20"
	EXT21 = "EXT-21"
	EXT22 = "EXT-22"
	EXT23 = "EXT-23"
)
