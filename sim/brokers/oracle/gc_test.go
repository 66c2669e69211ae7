package oracle_test

import "trial/internal/machine/lessgc"

func init() { lessgc.Set() }
