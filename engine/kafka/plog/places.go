package plog

// BatchPlace is the position of a batch in the log and in its file.
type BatchPlace struct {
	First, Last int64 // offsets
	Pos, End    int64 // bytes
	Producer    int64 // of records in a transaction, else -1
}

// Places lists the batches of a slice that Locate has returned in this event. It stops after the first batch
// that reaches the offset last.
func (l *Log) Places(slice Slice, last int64) (list []BatchPlace) {
	s, at, f := l.find(slice.Base)
	for more := f == cached; more && at.entry().base < slice.Next; at, more = s.after(at) {
		e := at.entry()
		p := BatchPlace{First: e.base, Last: e.next() - 1, Pos: int64(e.pos), End: e.end(), Producer: -1}
		if e.transactional() && !e.control() {
			p.Producer = e.producerID
		}
		if list = append(list, p); p.Last >= last {
			break
		}
	}
	return list
}
