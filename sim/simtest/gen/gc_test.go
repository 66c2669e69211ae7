package gen

import "trial/internal/machine/lessgc"

func init() { lessgc.Set() }
