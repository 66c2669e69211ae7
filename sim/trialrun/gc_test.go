package trialrun_test

import "trial/internal/lessgc"

func init() { lessgc.Set() }
