package search

import "trial/internal/lessgc"

func init() { lessgc.Set() }
