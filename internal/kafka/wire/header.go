package wire

import (
	"encoding/binary"
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Header is a request header.
type Header struct {
	Key, Version  int16
	CorrelationID int32
	ClientID      *string // nil: null
}

// Errors of invalid messages.
var (
	ErrShort    = errors.New("wire: frame ends early")
	errKey      = errors.New("wire: unknown API key")
	ErrVersion  = errors.New("wire: version is not supported")
	errTrailing = errors.New("wire: bytes after the end of the message")
	ErrBody     = errors.New("wire: malformed message")
	errLimit    = errors.New("wire: message has too many elements")

	ErrLongString = errors.New("wire: a string is longer than 32767 bytes")
)

// ParseRequest splits a request frame into its header and its body.
//
// After errKey and ErrVersion only the key, the version and the correlation id of the header are
// valid. That is enough to respond with UNSUPPORTED_VERSION (in body version 0 for ApiVersions,
// KIP-511). A version counts as supported if it can be decoded; a broker may support fewer.
func ParseRequest(frame []byte) (h Header, body []byte, err error) {
	var p Parser
	return p.Request(frame)
}

// Parser parses the request frames of one connection. It reuses the client id string of the
// previous frame.
type Parser struct{ clientID *string }

// Request is ParseRequest.
func (p *Parser) Request(frame []byte) (h Header, body []byte, err error) {
	h, id, body, err := SplitRequest(frame)
	if id != nil {
		if p.clientID == nil || *p.clientID != string(id) {
			p.clientID = new(string(id))
		}
		h.ClientID = p.clientID
	}
	return h, body, err
}

// SplitRequest is ParseRequest without an allocation: it returns the client id as bytes of the frame, and not in the header.
func SplitRequest(frame []byte) (h Header, clientID, body []byte, err error) {
	if len(frame) < 8 {
		return h, nil, nil, ErrShort
	}
	h.Key = int16(binary.BigEndian.Uint16(frame))
	h.Version = int16(binary.BigEndian.Uint16(frame[2:]))
	h.CorrelationID = int32(binary.BigEndian.Uint32(frame[4:]))
	newest, ok := MaxVersion(h.Key)
	if !ok {
		return h, nil, nil, errKey
	}
	if h.Version < 0 || h.Version > newest {
		return h, nil, nil, ErrVersion
	}
	r := reader{b: frame[8:]}
	version := requestHeaderVersion(h.Key, h.Version)
	if version >= 1 { // the client id has its old format even in header version 2
		if id, ok := r.nullableString(); ok {
			clientID = id
		}
	}
	if version >= 2 {
		r.tags()
	}
	return h, clientID, r.b, r.err
}

// AppendRequest appends a complete request frame for req at the version set in it. It returns nil for a request with a
// string that is too long ([ErrLongString]).
func AppendRequest(dst []byte, req kmsg.Request, correlationID int32, clientID *string) []byte {
	key, version := req.Key(), req.GetVersion()
	dst = binary.BigEndian.AppendUint16(dst, uint16(key))
	dst = binary.BigEndian.AppendUint16(dst, uint16(version))
	dst = binary.BigEndian.AppendUint32(dst, uint32(correlationID))
	header := requestHeaderVersion(key, version)
	if header >= 1 {
		if clientID == nil {
			dst = append(dst, 0xff, 0xff)
		} else {
			dst = binary.BigEndian.AppendUint16(dst, uint16(len(*clientID)))
			dst = append(dst, *clientID...)
		}
	}
	if header >= 2 {
		dst = append(dst, 0) // no tags
	}
	if dst, ok := appendOnePass(dst, req); ok {
		return dst
	}
	return req.AppendTo(dst)
}

// AppendResponse appends a complete response frame for resp at the version set in it. It returns nil if a string is too long.
func AppendResponse(dst []byte, correlationID int32, resp kmsg.Response) []byte {
	dst = AppendResponseHeader(dst, correlationID, resp.Key(), resp.GetVersion())
	if dst, ok := appendOnePass(dst, resp); ok {
		return dst
	}
	return resp.AppendTo(dst)
}

// AppendResponseHeader appends the header of a response to a request of that key and version.
func AppendResponseHeader(dst []byte, correlationID int32, key, version int16) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(correlationID))
	if responseHeaderVersion(key, version) >= 1 {
		dst = append(dst, 0) // no tags
	}
	return dst
}

// DecodeRequest decodes the body of a request at the header's version. Byte fields of the request
// refer to the memory of body. Bytes after the last field are ignored, as in Kafka
// (RequestContext.parseRequest): librdkafka sends some with Metadata.
func DecodeRequest(h Header, body []byte) (kmsg.Request, error) { return DecodeNext(nil, h, body) }

// DecodeNext is DecodeRequest for the next request of a connection. It may use the memory of the earlier
// request old, which must not be in use any more. old may be nil.
func DecodeNext(old kmsg.Request, h Header, body []byte) (kmsg.Request, error) {
	if old != nil && old.Key() == h.Key && h.Version <= old.MaxVersion() {
		old.SetVersion(h.Version)
		if _, ok := decodeOnePass(old, body); ok {
			return old, nil
		}
	}
	req := kmsg.RequestForKey(h.Key)
	if req == nil {
		return nil, errKey
	}
	if h.Version < 0 || h.Version > req.MaxVersion() {
		return nil, ErrVersion
	}
	req.SetVersion(h.Version)
	if _, ok := decodeOnePass(req, body); ok {
		return req, nil
	}
	if err := guard(requestShape(h.Key), body, h.Version, flexible(h.Key, h.Version)); err != nil && !errors.Is(err, errTrailing) {
		return nil, err
	}
	if err := req.ReadFrom(body); err != nil {
		return nil, ErrBody
	}
	return req, nil
}

// ResponseCorrelation returns the correlation id of a response frame. With it the caller finds the
// request.
func ResponseCorrelation(frame []byte) (int32, error) {
	if len(frame) < 4 {
		return 0, ErrShort
	}
	return int32(binary.BigEndian.Uint32(frame)), nil
}

// ParseResponse decodes a response frame into resp, whose version must be set, as in the result of
// req.ResponseKind. Byte fields of resp refer to the memory of frame.
//
// A broker that does not support the requested version of ApiVersions responds in version 0. After
// an error set the version to 0 and try again.
func ParseResponse(frame []byte, resp kmsg.Response) (correlationID int32, err error) {
	correlationID, err = ResponseCorrelation(frame)
	if err != nil {
		return 0, err
	}
	key, version := resp.Key(), resp.GetVersion()
	r := reader{b: frame[4:]}
	if responseHeaderVersion(key, version) >= 1 {
		r.tags()
	}
	if r.err != nil {
		return correlationID, r.err
	}
	if rest, ok := decodeOnePass(resp, r.b); ok && len(rest) == 0 {
		return correlationID, nil
	}
	if err := guard(responseShape(key), r.b, version, flexible(key, version)); err != nil {
		return correlationID, err
	}
	if resp.ReadFrom(r.b) != nil {
		return correlationID, ErrBody
	}
	return correlationID, nil
}
