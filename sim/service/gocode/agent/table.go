//go:build linux

package agent

// Flags has a byte for each site. Trial writes to it.
var Flags [1]byte

var (
	firstFlags  string
	parts       []part
	ownPackages map[string]bool // by their import paths
)
