package testapp

import (
	"encoding/binary"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"time"
)

// startAgent plays the agent of a JVM, if the program has the name java. tests/platforms/runtimes has the tests with real ones.
func startAgent() {
	if m := regexp.MustCompile(`jdwp=\S*address=([\d.:]+)`).FindStringSubmatch(os.Getenv("JAVA_TOOL_OPTIONS")); m != nil && filepath.Base(os.Args[0]) == "java" {
		go playJDWP(fatal(net.Listen("tcp", m[1])))
	}
}

// JDWPHandshake begins a connection, in both directions.
const JDWPHandshake = "JDWP-Handshake"

// The commands of that agent. It responds to each with its clock.
const JDWPResume, JDWPClock, JDWPSleep = 0x0109, 0x0101, 0x0906

// WritePacket sends a short packet of JDWP.
func WritePacket(w io.Writer, flags byte, command uint16, data ...byte) {
	_, _ = w.Write(append([]byte{0, 0, 0, byte(11 + len(data)), 0, 0, 0, 1, flags, byte(command >> 8), byte(command)}, data...))
}

// ReadPacket receives a short packet of JDWP.
func ReadPacket(r io.Reader) (command uint16, data []byte, err error) {
	header := make([]byte, 11)
	_, err = io.ReadFull(r, header)
	if err != nil {
		return 0, nil, err
	}
	data = make([]byte, header[3]-11)
	_, err = io.ReadFull(r, data)
	return binary.BigEndian.Uint16(header[9:]), data, err
}

// playJDWP reports a breakpoint of one thread five seconds after it was resumed. All threads go on.
func playJDWP(port net.Listener) {
	c := fatal(port.Accept())
	_, _ = io.CopyN(c, c, int64(len(JDWPHandshake)))
	event := func(policy, kind byte) {
		WritePacket(c, 0, 0x4064, policy, 0, 0, 0, 1, kind, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1)
	}
	event(2, 90)
	for {
		command, _, err := ReadPacket(c)
		if err != nil {
			return
		} else if command == JDWPSleep {
			time.Sleep(200 * time.Millisecond)
		}
		WritePacket(c, 0x80, 0, binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano()))...)
		if command == JDWPResume {
			time.AfterFunc(5*time.Second, func() { event(1, 2) })
		}
	}
}
