package wiretap

// Unfinished returns the number of offsets that a client node has received from the partitions that it owns, and that their groups
// have not committed.
func (t *Tap) Unfinished(client int32) (n int64) {
	for k, m := range t.owners { // unordered: a sum
		if m.client == client {
			n += max(t.readers[readerKey{client: client, p: k.p}]-max(t.offsets[k]-1, 0), 0)
		}
	}
	return n
}
