//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path"
	"strings"
)

// crossing is a step of a path into a directory from another one than its parent, as into a bind mount; see FixedPaths. A working
// directory or a descriptor remembers it, so that ".." leads back and getcwd returns the path that the program has taken.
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

// spell returns a path as a program sees it that has come this way.
func (c *crossing) spell(name string) string {
	if c == nil || !strings.HasPrefix(name+"/", c.own+"/") {
		return name
	}
	return c.spelled + name[len(c.own):]
}

// targetOf returns the target of a symbolic link. That of a link of the host stays on its side of the crossing.
func (c *crossing) targetOf(link *inode) string {
	if link.host == "" {
		return link.target
	}
	return c.spell(link.target)
}
