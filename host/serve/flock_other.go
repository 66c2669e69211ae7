//go:build !unix

package serve

import "os"

// flock does nothing where the system has no advisory locks.
func flock(*os.File) error { return nil }

func flockShared(*os.File) error { return nil }
