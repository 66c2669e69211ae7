package clientlink

import "encoding/binary"

// sizeBytes is the length of the size before a frame of Kafka or ZooKeeper.
const sizeBytes = 4

// Sized returns a copy of a frame as it is on a socket: after its size.
func Sized(frame []byte) []byte {
	b := make([]byte, 0, sizeBytes+len(frame))
	return append(binary.BigEndian.AppendUint32(b, uint32(len(frame))), frame...)
}

// Splitter finds the frames in the bytes of a socket. The zero value is at the beginning of a frame.
type Splitter struct {
	part []byte // the incomplete frame, with its size
}

// NoLimit is the limit that every size meets.
const NoLimit = 1 << 32

// Cut takes the first n bytes of b, at most up to the end of a frame. If that is complete, it is returned without its size, and
// belongs to the caller. ok is false after a size above the limit.
func (s *Splitter) Cut(b []byte, limit int64) (n int, frame []byte, ok bool) {
	n = min(max(sizeBytes-len(s.part), 0), len(b))
	s.part = append(s.part, b[:n]...)
	if len(s.part) < sizeBytes {
		return n, nil, true
	}
	size := int64(binary.BigEndian.Uint32(s.part))
	if size > limit {
		s.part = nil
		return n, nil, false
	}
	missing := sizeBytes + size - int64(len(s.part))
	taken := int(min(missing, int64(len(b)-n)))
	s.part = append(s.part, b[n:n+taken]...)
	if int64(taken) == missing {
		frame, s.part = s.part[sizeBytes:], nil
	}
	return n + taken, frame, true
}

// Split calls Cut for all of b, and each for the frames. It stops and returns false at a size above the limit.
func (s *Splitter) Split(b []byte, limit int64, each func(frame []byte)) bool {
	for len(b) > 0 {
		n, frame, ok := s.Cut(b, limit)
		if !ok {
			return false
		}
		if frame != nil {
			each(frame)
		}
		b = b[n:]
	}
	return true
}
