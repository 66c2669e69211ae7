// Package reports runs whole simulated clusters in the test's process, and checks what reports, lessons and the first run of
// another broker make of them. A file's name begins with the package that it tests.
package reports

import "trial/internal/machine/lessgc"

func init() { lessgc.Set() }
