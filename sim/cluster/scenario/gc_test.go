package scenario

import "trial/internal/lessgc"

func init() { lessgc.Set() }
