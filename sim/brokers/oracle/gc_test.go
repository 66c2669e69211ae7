package oracle

import "trial/internal/lessgc"

func init() { lessgc.Set() }
