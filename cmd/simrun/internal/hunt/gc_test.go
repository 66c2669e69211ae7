package hunt

import "trial/internal/lessgc"

func init() { lessgc.Set() }
