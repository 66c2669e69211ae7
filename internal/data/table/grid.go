package table

// Grid is a list of tables that grows in both directions. The zero Grid is empty.
type Grid[T any] []Table[int64, T]

// Put sets the value at index i of a row.
func (g *Grid[T]) Put(row uint32, i uint64, v T) {
	for len(*g) <= int(row) {
		*g = append(*g, Table[int64, T]{})
	}
	(*g)[row].Put(int64(i), v)
}

// Get returns the value at index i of a row, or the zero value.
func (g Grid[T]) Get(row uint32, i uint64) (v T) {
	if int(row) < len(g) {
		return g[row].Get(int64(i))
	}
	return v
}
