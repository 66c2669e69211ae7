package group

import "trial/internal/machine/lessgc"

func init() { lessgc.Set() }
