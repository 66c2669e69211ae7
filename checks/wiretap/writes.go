package wiretap

import "slices"

// AwaitsWrite reports whether a statement that changes data, or that commits, has no response yet.
func (c *StoreConn) AwaitsWrite() bool {
	return slices.ContainsFunc(c.pending, func(s *Statement) bool { return s.Writes || s.form()&committing != 0 })
}
