package matrix

import "trial/internal/lessgc"

func init() { lessgc.Set() }
