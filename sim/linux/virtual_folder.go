//go:build linux && (amd64 || arm64)

package linux

func (c virtualComputer) dir() string          { return c.m.Release().Dir }
func (c virtualComputer) assumeSynced(on bool) { c.AssumeSynced(on) }
