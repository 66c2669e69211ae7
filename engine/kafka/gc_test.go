package kafka

import "trial/internal/lessgc"

func init() { lessgc.Set() }
