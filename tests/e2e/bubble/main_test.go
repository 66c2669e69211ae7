// Package bubble_test runs franz-go and plain connections against whole clusters of sim/bubble and of its kfake.
package bubble_test

import "trial/internal/machine/lessgc"

func init() { lessgc.Set() }
