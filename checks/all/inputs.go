package all

import (
	"trial/checks/internal/blackbox/linear"
	"trial/checks/internal/whitebox/converge"
	"trial/checks/internal/whitebox/invariant"
)

// Inputs of single checkers, which a runner fills in.
type (
	Image         = converge.Image
	LateHeartbeat = invariant.LateHeartbeat
	SearchOptions = linear.Options
	StoredFile    = invariant.StoredFile
)
