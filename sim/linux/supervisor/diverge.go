//go:build linux && (amd64 || arm64)

package supervisor

import "math/rand/v2"

// Diverge gives the run another future: from now on threads run in other orders, and programs get other random bytes. Equal
// salts give equal futures.
func (s *Supervisor) Diverge(salt uint64) {
	s.rand = rand.New(rand.NewPCG(s.rand.Uint64(), salt))
	for _, m := range s.machines {
		seed := [32]byte(m.randomBytes(32))
		le.PutUint64(seed[:], salt)
		m.random.Seed(seed)
	}
}
