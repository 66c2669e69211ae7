package search

import "trial/internal/machine/lessgc"

func init() { lessgc.Set() }
