package replica

// chain is an intrusive list: each element contains its own link. So an insertion
// allocates no memory, and a removal needs no search.
type chain[T any] struct{ head, tail *linked[T] }

// linked is embedded in an element, which can then be in one chain at a time.
type linked[T any] struct {
	of         T // the element itself while it is in a chain
	in         *chain[T]
	prev, next *linked[T]
}

func (c *chain[T]) empty() bool { return c.head == nil }

// first returns the first element. The chain must not be empty.
func (c *chain[T]) first() T { return c.head.of }

// insertAfter inserts an element after another one, or at the head if at is nil.
func (c *chain[T]) insertAfter(at, l *linked[T], of T) {
	l.of, l.in, l.prev = of, c, at
	if at != nil {
		l.next = at.next
		at.next = l
	} else {
		l.next = c.head
		c.head = l
	}
	if l.next != nil {
		l.next.prev = l
	} else {
		c.tail = l
	}
}

// unlink removes an element from its chain, if it is in one.
func (l *linked[T]) unlink() {
	c := l.in
	if c == nil {
		return
	}
	if l.prev != nil {
		l.prev.next = l.next
	} else {
		c.head = l.next
	}
	if l.next != nil {
		l.next.prev = l.prev
	} else {
		c.tail = l.prev
	}
	*l = linked[T]{}
}
