package tcpnet

import (
	"sync"

	"trial/engine"
)

// Pool is an engine.Pool for several goroutines: the readers, the writers and the event loop.
type Pool struct {
	mu   sync.Mutex
	pool engine.Pool
}

// newPool returns an empty pool. Poison is for tests: see engine.Pool.
func newPool(poison bool) *Pool { return &Pool{pool: engine.Pool{Poison: poison}} }

// Get returns an empty buffer with room for at least n bytes.
func (p *Pool) Get(n int) *engine.Buf {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Get(n)
}

// Put returns buffers to the pool. It panics if a buffer is returned twice.
func (p *Pool) Put(bufs ...*engine.Buf) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range bufs {
		p.pool.Put(b)
	}
}

// putPieces returns the buffers of written pieces to the pool.
func (p *Pool) putPieces(pieces []piece) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range pieces {
		p.pool.Put(pieces[i].buf)
	}
}
