package supervisor

// Mechanism is something that runs need in order to repeat, and that a computer may accept without applying it.
type Mechanism struct {
	Name    string
	without string // the consequence
}

// Note returns the sentence for a computer on which the mechanism has no effect.
func (m Mechanism) Note() string { return m.Name + " has no effect on this computer: " + m.without }
