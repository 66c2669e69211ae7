package timeline

import "trial/internal/lessgc"

func init() { lessgc.Set() }
