package linux

// contents is what only the computers of virtual time know.
type contents interface {
	Programs() []string
	VolumeFiles(header string) []string
	ReadDir(path string) map[string][]byte
}

// Programs returns the paths of the programs that run on the machine. In real time they are not known.
func (m *Machine) Programs() []string {
	if c, ok := m.computer.(contents); ok {
		return c.Programs()
	}
	return nil
}

// VolumeFiles returns the files that programs have written to the volumes, and that begin with a header. In real time they are not
// known.
func (m *Machine) VolumeFiles(header string) []string {
	if c, ok := m.computer.(contents); ok {
		return c.VolumeFiles(header)
	}
	return nil
}

// ReadDir returns the files that programs have written below a directory, by their relative paths. In real time they are not known.
func (m *Machine) ReadDir(path string) map[string][]byte {
	if c, ok := m.computer.(contents); ok {
		return c.ReadDir(path)
	}
	return nil
}
