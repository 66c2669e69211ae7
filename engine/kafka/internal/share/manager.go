package share

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/internal/share/state"
)

// Manager has the share sessions and the share partitions of a broker (SharePartitionManager).
type Manager struct {
	env    Env
	store  *state.Client
	groups map[string]*group
	free   int // sessions that may still be opened
}

// NewManager returns a manager with room for maxSessions (group.share.max.share.sessions).
func NewManager(env Env, store *state.Client, maxSessions int) *Manager {
	return &Manager{env: env, store: store, groups: map[string]*group{}, free: maxSessions}
}

// Clear ends all sessions and partitions, because share groups were disabled.
func (m *Manager) Clear() {
	for _, g := range m.groups { // unordered: only removes things
		for _, s := range g.sessions { // unordered: only removes things
			s.remove()
		}
		for _, p := range g.partitions { // unordered: only removes things
			p.end(kerr.NotLeaderForPartition.Code)
		}
	}
	clear(m.groups)
}

// group is what a broker has of a share group.
type group struct {
	m          *Manager
	id         string
	sessions   map[string]*Session // by member
	partitions map[TP]*partition
	abandoned  bool // a connection has ended, and no session is left

	cached   Settings
	cachedAt int64 // offset of the image
}

func (m *Manager) group(id string) *group {
	g := m.groups[id]
	if g == nil {
		g = &group{m: m, id: id, sessions: map[string]*Session{}, partitions: map[TP]*partition{}, cachedAt: -1}
		m.groups[id] = g
	}
	return g
}

func (g *group) settings() *Settings {
	if at := g.m.env.Image().Offset(); at != g.cachedAt {
		g.cached, g.cachedAt = g.m.env.Settings(g.id), at
	}
	return &g.cached
}

// partition returns a share partition, or the error code for the client. The first call starts to load it.
func (g *group) partition(tp TP) (*partition, int16) {
	if p := g.partitions[tp]; p != nil {
		return p, 0
	}
	r, code := g.m.env.Replica(tp)
	if code != 0 || !leads(r) {
		return nil, cmp.Or(code, kerr.NotLeaderForPartition.Code)
	}
	g.partitions[tp] = newPartition(g, tp, r)
	return g.partitions[tp], 0
}

func (g *group) remove(p *partition) {
	delete(g.partitions, p.tp)
	g.forgetIfEmpty()
}

func (g *group) forgetIfEmpty() {
	if len(g.sessions)+len(g.partitions) == 0 && g.m.groups[g.id] == g {
		delete(g.m.groups, g.id)
	}
}

// Conn has the sessions that one connection has opened. The zero value is ready.
type Conn struct{ sessions []*Session }

func (c *Conn) add(s *Session) {
	c.sessions = append(slices.DeleteFunc(c.sessions, func(old *Session) bool {
		if old.closed {
			old.group.checkAbandoned()
		}
		return old.closed
	}), s)
}

// Close closes the sessions of a connection that has ended.
func (c *Conn) Close() {
	for _, s := range c.sessions {
		s.Close()
		s.group.checkAbandoned()
	}
	c.sessions = nil
}

func (g *group) checkAbandoned() {
	g.abandoned = len(g.sessions) == 0
	for _, p := range g.partitions { // unordered: only removes things
		p.endIfAbandoned()
	}
	g.forgetIfEmpty()
}
