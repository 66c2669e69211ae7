//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"iter"
	"strings"
)

// kernelMapping is a line of /proc/PID/maps.
type kernelMapping struct {
	from, to, offset uint64
	access           string
	file             string // "" for anonymous memory
}

// kernelMappings yields the mappings of the thread's process, in the order of their addresses.
func (t *thread) kernelMappings() iter.Seq[kernelMapping] {
	return func(yield func(kernelMapping) bool) {
		for line := range strings.Lines(t.kernelMaps()) {
			var m kernelMapping
			_, _ = fmt.Sscanf(line, "%x-%x %s %x", &m.from, &m.to, &m.access, &m.offset)
			if _, name, isFile := strings.Cut(line, " /"); isFile {
				m.file = "/" + strings.TrimSuffix(name, "\n")
			}
			more := yield(m)
			if !more {
				return
			}
		}
	}
}
