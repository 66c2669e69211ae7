package textfile

import (
	"fmt"
	"io"
)

// MiB is the unit of limits.
const MiB = 1 << 20

// TooLarge returns the error for a text above its limit. what names the kind of text, as in "a plan".
func TooLarge(what string, limit int) error {
	return fmt.Errorf("it is too large: the limit for %s is %d MiB", what, limit/MiB)
}

// ReadAll reads a text of at most limit bytes. It stops after the limit, so a disk image or an endless
// pipe that was named by mistake costs neither time nor memory.
func ReadAll(r io.Reader, what string, limit int) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if len(data) > limit {
		return nil, TooLarge(what, limit)
	}
	return data, err
}
