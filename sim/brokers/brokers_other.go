//go:build !linux || !(amd64 || arm64)

package brokers

import (
	"fmt"
	"runtime"
)

func available() error {
	return fmt.Errorf("it needs Linux on amd64 or arm64, and this is %s on %s", runtime.GOOS, runtime.GOARCH)
}
