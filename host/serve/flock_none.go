//go:build !unix && !windows

package serve

import (
	"errors"
	"os"
)

func flock(*os.File) error       { return errors.ErrUnsupported }
func flockShared(*os.File) error { return errors.ErrUnsupported }
