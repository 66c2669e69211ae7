package group

import "trial/internal/lessgc"

func init() { lessgc.Set() }
