package host

import (
	"fmt"

	"trial/disk/osdisk"
)

// share divides the descriptors of a node between files and connections. Without limits, a node
// with many partitions or connections would reach the system limit, and a log that cannot be opened
// takes its log directory offline.
type share struct {
	files   int // maximum that stays open; 0: no limit
	sockets int // number at which new connections are rejected; 0: no limit
}

// reservedDescriptors are reserved for listeners and for directories that are open for a short time.
const reservedDescriptors = 32

// shareOf divides the descriptors of a node. With 0, the node has all descriptors of the process.
// Go raises the soft limit to the hard limit when a process starts.
func shareOf(descriptors int) share {
	if descriptors <= 0 {
		descriptors = osdisk.Descriptors()
	}
	if descriptors <= 0 {
		return share{}
	}
	files := max(descriptors/2, 16)
	return share{files: files, sockets: max(descriptors-files-reservedDescriptors, 16)}
}

// DescriptorsEach returns how many file descriptors each node may use when this process runs the given number of nodes.
func DescriptorsEach(nodes int) int { return osdisk.Descriptors() / max(nodes, 1) }

// manyFiles logs that the limit for files was reached.
func (m *engineHost) manyFiles(most int) {
	m.log.Warn(fmt.Sprintf("%d files are open, which is this node's share of the limit of the process: from now on files are closed and opened again as they are needed, which costs time. Raise the limit with ulimit -n", most),
		"node", m.spec.ID, "limit", osdisk.Descriptors())
}

// tooMany reports whether a new connection must be rejected, and logs this once.
func (m *engineHost) tooMany(l *listener, told bool) bool {
	n := m.share.sockets
	if n == 0 || m.edge.Sockets()+int(m.shakes.open.Load()) < n {
		return false
	}
	if !told {
		m.log.Warn(fmt.Sprintf("new connections are refused while %d are open, which is this node's share of the limit of the process. Raise the limit with ulimit -n", n),
			"node", m.spec.ID, "listener", l.addr, "limit", osdisk.Descriptors())
	}
	return true
}
