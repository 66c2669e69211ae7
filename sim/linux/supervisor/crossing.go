//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path"
	"strings"
)

// crossing records that path resolution entered a directory through a bind mount; see FixedPaths. Working directories and file
// descriptors keep it, so that ".." resolves to the mount point's parent and getcwd returns the path through the mount point.
type crossing struct {
	from, to     *inode
	own, spelled string    // the path of to, and the one that has led there
	outer        *crossing // the one before, or nil
}

// step returns the inode at which an entry of a directory leads on, and the latest crossing from there.
func (c *crossing) step(dir *inode, name string, in *inode) (*inode, *crossing) {
	switch {
	case name == ".." && c != nil && dir == c.to:
		return c.from, c.outer
	case name == "." || name == ".." || in == nil || !in.isDir() || in.parent == dir || in.isSynthetic():
		return in, c
	}
	return in, &crossing{dir, in, in.path(), path.Join(c.spell(dir.path()), name), c}
}

// spell rewrites a path below the mounted directory to the same path below the mount point.
func (c *crossing) spell(name string) string {
	if c == nil || !strings.HasPrefix(name+"/", c.own+"/") {
		return name
	}
	return c.spelled + name[len(c.own):]
}

// targetOf returns the target of a symbolic link. For a link on the host, a target inside the mount is rewritten by spell.
func (c *crossing) targetOf(link *inode) string {
	if link.host == "" {
		return link.target
	}
	return c.spell(link.target)
}
