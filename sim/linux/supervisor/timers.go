//go:build linux && (amd64 || arm64)

package supervisor

import "container/heap"

// timer calls fire at a virtual time.
type timer struct {
	at    int64
	order uint64
	place int // 1 + index in the heap; 0 if it is not set
	fire  func()
	of    *interval // nil unless it is a timer of a program
}

// timers is ordered by time, and then by the order of the calls of set.
type timers struct {
	heap  timerHeap
	armed uint64
}

func (q *timers) set(t *timer, at int64) {
	q.stop(t)
	if at < never {
		q.armed++
		t.at, t.order = at, q.armed
		heap.Push(&q.heap, t)
	}
}

func (q *timers) stop(t *timer) {
	if t.place != 0 {
		heap.Remove(&q.heap, t.place-1)
	}
}

func (q *timers) next() int64 {
	if len(q.heap) == 0 {
		return never
	}
	return q.heap[0].at
}

func (q *timers) fire(now int64) {
	for q.next() <= now {
		heap.Pop(&q.heap).(*timer).fire()
	}
}

type timerHeap []*timer

func (h timerHeap) Len() int { return len(h) }

func (h timerHeap) Less(i, j int) bool {
	return h[i].at < h[j].at || h[i].at == h[j].at && h[i].order < h[j].order
}

func (h timerHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].place, h[j].place = i+1, j+1
}

// Push implements heap.Interface.
func (h *timerHeap) Push(x any) {
	*h = append(*h, x.(*timer))
	x.(*timer).place = len(*h)
}

// Pop implements heap.Interface.
func (h *timerHeap) Pop() any {
	t := (*h)[len(*h)-1]
	*h, t.place = (*h)[:len(*h)-1], 0
	return t
}
