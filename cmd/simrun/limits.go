package main

// Limits of flags. They are far above what a machine can do in weeks, and catch typing errors.
const (
	maxSeeds = 100_000_000
	// maxKeptSeeds is the limit of commands that keep the result of every seed until they judge them.
	maxKeptSeeds = 10_000
	maxJobs      = 4096
)

// checkCount checks a flag that counts runs.
func checkCount(flag string, n, most int) error {
	if n > most {
		return usagef("--%s %d: the limit is %s", flag, n, group(int64(most)))
	}
	return nil
}
