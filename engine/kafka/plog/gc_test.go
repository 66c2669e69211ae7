package plog

import "trial/internal/lessgc"

func init() { lessgc.Set() }
