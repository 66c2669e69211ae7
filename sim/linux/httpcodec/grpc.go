package httpcodec

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// CheckHealth returns all that a client sends for grpc.health.v1.Health/Check, without TLS.
func (Codec) CheckHealth(host, service string) ([]byte, parser) {
	var headers bytes.Buffer
	encoder := hpack.NewEncoder(&headers)
	for _, h := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":path", "/grpc.health.v1.Health/Check"}, {":authority", host},
		{"content-type", "application/grpc"}, {"te", "trailers"}} {
		_ = encoder.WriteField(hpack.HeaderField{Name: h[0], Value: h[1]}) // a buffer does not fail
	}
	var message []byte
	if service != "" {
		message = append(binary.AppendUvarint([]byte{serviceField}, uint64(len(service))), service...)
	}
	out := bytes.NewBufferString(http2.ClientPreface)
	frames := http2.NewFramer(out, nil)
	_ = frames.WriteSettings()
	_ = frames.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: headers.Bytes(), EndHeaders: true})
	_ = frames.WriteData(1, true, append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...))
	return out.Bytes(), grpcResult
}

// The tags of the only fields of HealthCheckRequest and HealthCheckResponse, the status SERVING, and the size of gRPC's prefix.
const serviceField, statusField, serving, grpcPrefix = 0x0a, 0x08, 1, 5

// grpcResult reads what a server has sent for CheckHealth. A call that ends with an error has no message.
func grpcResult(in []byte, _ bool) (ended bool, redirect string, err error) {
	var data []byte
	for frames := http2.NewFramer(nil, bytes.NewReader(in)); !ended; {
		frame, err := frames.ReadFrame()
		if err != nil {
			return false, "", nil
		}
		switch f := frame.(type) {
		case *http2.DataFrame:
			data, ended = append(data, f.Data()...), f.StreamEnded()
		case *http2.HeadersFrame:
			ended = f.StreamEnded()
		case *http2.RSTStreamFrame:
			ended = true
		}
	}
	if len(data) < grpcPrefix {
		return true, "", errors.New("the gRPC call has ended with an error")
	}
	var status byte
	if message := data[grpcPrefix:]; len(message) > 1 && message[0] == statusField {
		status = message[1]
	}
	if status != serving {
		return true, "", fmt.Errorf("gRPC's health status is %d, not SERVING", status)
	}
	return true, "", nil
}
