package wire

import (
	"encoding/binary"
	"errors"
	"io"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// errProtocol says that the other end of a stream is not Kafka. The first bytes of TLS and of HTTP are very large lengths.
var errProtocol = errors.New("it speaks another protocol")

// WriteFrame writes a frame with its length.
func WriteFrame(w io.Writer, frame []byte) error {
	_, err := w.Write(append(binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(frame)), uint32(len(frame))), frame...))
	return err
}

// ReadFrame reads a frame of at most so many bytes.
func ReadFrame(r io.Reader, most uint32) ([]byte, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > most {
		return nil, errProtocol
	}
	frame := make([]byte, size)
	_, err := io.ReadFull(r, frame)
	return frame, err
}

// Exchange sends one request in its version, and waits for a response of at most 1 MiB.
func Exchange(conn io.ReadWriter, clientID string, req kmsg.Request) (kmsg.Response, error) {
	const correlationID = 1
	if err := WriteFrame(conn, AppendRequest(nil, req, correlationID, &clientID)); err != nil {
		return nil, err
	}
	frame, err := ReadFrame(conn, 1<<20)
	if err != nil {
		return nil, err
	}
	resp := req.ResponseKind()
	id, err := ParseResponse(frame, resp)
	if err == nil && id != correlationID {
		err = errProtocol
	}
	return resp, err
}
