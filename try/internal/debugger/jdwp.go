package debugger

import (
	"encoding/binary"
	"slices"
	"strings"
)

var be = binary.BigEndian

const (
	handshake = "JDWP-Handshake"
	// A packet begins with its length, its id, its flags, and the command or the error.
	packetHeader, replyFlag = 11, 0x80
	// idSize is the size of a thread's id in HotSpot and OpenJ9.
	idSize = 8
)

// The commands, each with its set in the high byte.
const (
	vmAllThreads, vmDispose, vmSuspend, vmResume = 0x0104, 0x0106, 0x0108, 0x0109
	threadSuspend, threadResume                  = 0x0b02, 0x0b03
	setEventRequest, compositeEvent              = 0x0f01, 0x4064
)

// The kinds of events, and the threads that an event suspends.
const (
	eventStep, eventThreadStart, eventThreadDeath, eventClassPrepare, eventVMStart, eventVMDeath = 1, 6, 7, 8, 90, 99
	suspendsThread, suspendsAll                                                                  = 1, 2
)

// The ids of Trial's own commands. Debuggers count from 1.
const ownSuspend, ownAllThreads = 0x7fff_fff0, 0x7fff_fff1

// jdwp follows the suspend counts of a JVM's threads. The count of a thread is the sum of all and its own entry.
type jdwp struct {
	*Link
	late                bool // the JVM runs, and has no event for its start
	greeted, wasGreeted bool
	all                 int
	threads             map[uint64]int
	wantsStep           bool
}

// steps is the entry of Link.Pending for a thread that steps while others are suspended.
const steps = -1

// NewJDWP reads the protocol of a JVM. suspended says that the JVM waits before its first line.
func NewJDWP(l *Link, suspended bool) Protocol {
	return &jdwp{Link: l, late: !suspended, threads: map[uint64]int{}}
}

func packet(id uint32, command uint16, data ...byte) []byte {
	b := be.AppendUint32(be.AppendUint32(nil, uint32(packetHeader+len(data))), id)
	return append(be.AppendUint16(append(b, 0), command), data...)
}

func (j *jdwp) measure(b []byte, ofClient bool) (int, error) {
	switch first := ofClient && !j.greeted || !ofClient && !j.wasGreeted; {
	case first && !strings.HasPrefix(handshake, string(b[:min(len(b), len(handshake))])):
		return 0, errProtocol
	case first:
		return len(handshake), nil
	case len(b) < packetHeader:
		return 0, nil
	case be.Uint32(b) < packetHeader:
		return 0, errProtocol
	}
	return int(be.Uint32(b)), nil
}

func (j *jdwp) request(message []byte) {
	if !j.greeted {
		j.greeted = true
		return
	}
	command, data := be.Uint16(message[9:]), message[packetHeader:]
	j.Pending[int(be.Uint32(message[4:]))] = true
	switch {
	case command == vmDispose:
		j.detached = true
	case command == vmSuspend:
		j.all++
	case command == vmResume:
		j.resumeAll()
	case command == threadSuspend && len(data) >= idSize:
		j.threads[be.Uint64(data)]++
	case command == threadResume && len(data) >= idSize && j.all+j.threads[be.Uint64(data)] > 0:
		j.threads[be.Uint64(data)]--
	case command == setEventRequest && len(data) > 0 && data[0] == eventStep:
		j.wantsStep = true
	}
	if j.wantsStep && (command == vmResume || command == threadResume) {
		j.wantsStep, j.Pending[steps] = false, true
	}
}

// resumeAll lowers each count that is above 0.
func (j *jdwp) resumeAll() {
	all := max(j.all-1, 0)
	for id, own := range j.threads {
		j.threads[id] = max(j.all+own-1, 0) - all
	}
	j.all = all
}

func (j *jdwp) response(message []byte) []byte {
	if !j.wasGreeted {
		j.wasGreeted = true
		if j.late {
			j.own = append(j.own, packet(ownSuspend, vmSuspend), packet(ownAllThreads, vmAllThreads))
		}
		return message
	}
	switch id, data := be.Uint32(message[4:]), message[packetHeader:]; {
	case message[8]&replyFlag == 0:
		if be.Uint16(message[9:]) == compositeEvent {
			j.event(data)
		}
	case id == ownSuspend:
		return nil
	case id == ownAllThreads && len(data) >= 4+idSize:
		// JDWP has no message for "my breakpoints are set". But each debugger sets them before it resumes a JVM that has just started.
		start := slices.Concat([]byte{suspendsAll, 0, 0, 0, 1, eventVMStart, 0, 0, 0, 0}, data[4:4+idSize])
		j.event(start)
		return packet(ownAllThreads, compositeEvent, start...)
	default:
		delete(j.Pending, int(id))
	}
	return message
}

// event reads the policy of a composite event, and the kind and the thread of its first part.
func (j *jdwp) event(data []byte) {
	const kindAt, threadAt = 5, 10
	if len(data) < threadAt {
		return
	}
	switch kind := data[kindAt]; {
	case kind == eventVMStart:
		j.Ready = true
	case kind == eventVMDeath:
		j.Ending = true
	case data[0] != 0 && kind != eventThreadStart && kind != eventThreadDeath && kind != eventClassPrepare:
		clear(j.Pending) // a step has ended, or an evaluation has hit a breakpoint
	}
	if data[0] == suspendsAll {
		j.all++
	} else if data[0] == suspendsThread && len(data) >= threadAt+idSize {
		j.threads[be.Uint64(data[threadAt:])]++
	}
}

func (j *jdwp) Suspended() bool {
	for _, own := range j.threads {
		if own > 0 {
			return true
		}
	}
	return j.all > 0
}

// farewell is nil, because a JVM resumes its threads when the connection ends.
func (j *jdwp) farewell() []byte { return nil }

func releaseJVM(dial func() *talk) {
	t := dial()
	t.say([]byte(handshake))
	t.hangUp()
}
