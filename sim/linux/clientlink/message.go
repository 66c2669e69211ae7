package clientlink

import "trial/sim/cluster/world"

// Kind is the kind of a Message. In Segments it is the first byte of a frame.
type Kind byte

// The kinds of messages.
const (
	Data  Kind = world.DataMark + iota // bytes, or a Kafka frame without its size
	Hello                              // the first segment: the address of the client that has dialled
	End                                // the sender writes no more
	Reset                              // the sender has closed its socket with unread data

	// write stands for Data in the network, where faults look for the writes of brokers to their stores.
	write Kind = world.WriteMark
)

// Message is what one frame of the network carries.
type Message struct {
	Kind Kind
	Data []byte
}

// Framing says how the messages of a link become frames.
type Framing uint8

// The framings.
const (
	// Kafka puts one whole request or response into each frame, so that faults and checkers can read it. All its messages
	// are of the kind Data.
	Kafka Framing = iota
	// Segments are for any protocol between clients.
	Segments
	// Marked is for other protocols between brokers, where all frames are read as Kafka's. It has Data, which must not be empty,
	// and End.
	Marked
)

// mark is the first byte of a Marked frame.
const mark = world.ForeignMark

// Size returns the length of the frame of a message.
func (f Framing) Size(m Message) int {
	if f == Kafka {
		return len(m.Data)
	}
	return 1 + len(m.Data)
}

func (f Framing) encode(frame []byte, m Message) []byte {
	switch f {
	case Segments:
		frame = append(frame, byte(m.Kind))
	case Marked:
		frame = append(frame, mark)
	}
	return append(frame, m.Data...)
}

func (f Framing) decode(frame []byte) Message {
	switch {
	case f == Kafka:
		return Message{Data, frame}
	case f == Segments:
		return Message{Kind(frame[0]), frame[1:]}
	case len(frame) == 1:
		return Message{Kind: End}
	}
	return Message{Data, frame[1:]}
}
