package clientlink

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"strconv"

	"golang.org/x/net/http2/hpack"
)

// WriteFinder finds the ends of the requests that change data, in what a client of HTTP/1, HTTP/2 or gRPC sends. The zero value is at
// the beginning of a connection. It finds nothing in other protocols.
type WriteFinder struct {
	rest []byte
	over bool
	// skip is the number of bytes up to the next head, chunk or frame, and completes says that they end a write.
	skip      int64
	completes bool

	writes, chunked bool // the current request of HTTP/1

	headers *hpack.Decoder  // nil unless the connection has HTTP/2
	block   []byte          // an incomplete block of headers
	streams map[uint32]bool // open ones that write
}

const (
	http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	longestHead  = 64 << 10
)

var (
	headEnd       = []byte("\r\n\r\n")
	httpMethod    = regexp.MustCompile(`^[A-Z]{1,7}( |$)`)
	contentLength = regexp.MustCompile(`(?i)\ncontent-length: *(\d{1,15})`)
	chunkedBody   = regexp.MustCompile(`(?i)\ntransfer-encoding: *chunked`)
	chunkSize     = regexp.MustCompile(`^[[:xdigit:]]{1,15}`)
	// readingCall matches the methods of gRPC that only read, by the usual names. All its requests are POST.
	readingCall = regexp.MustCompile(`/(Batch|Member|Lease)?(Get|List|Range|Read|Watch|Scan|Query|Lookup|Describe|Status|Check|Ping|TimeToLive)\w*$`)
)

func methodWrites(method string) bool {
	return method == "PUT" || method == "POST" || method == "DELETE" || method == "PATCH"
}

// Sent reads the next bytes, and reports whether they complete such a request.
func (w *WriteFinder) Sent(b []byte) (completed bool) {
	if w.over {
		return false
	}
	w.rest = append(w.rest, b...)
	for {
		n := min(w.skip, int64(len(w.rest)))
		w.rest, w.skip = w.rest[n:], w.skip-n
		if w.skip > 0 {
			return completed
		}
		completed, w.completes = completed || w.completes, false
		switch {
		case len(w.rest) == 0:
		case w.headers != nil:
			w.readFrame()
		case w.chunked:
			w.readChunk()
		default:
			w.readHead()
		}
		if w.over || w.skip == 0 {
			w.over = w.over || len(w.rest) > longestHead
			return completed
		}
	}
}

func (w *WriteFinder) readHead() {
	head, _, whole := bytes.Cut(w.rest, headEnd)
	method := string(bytes.TrimSpace(httpMethod.Find(head)))
	switch {
	case method == "":
		w.over = true
	case !whole:
	case method == "PRI":
		w.skip, w.headers, w.streams = int64(len(http2Preface)), hpack.NewDecoder(4096, nil), map[uint32]bool{}
		w.headers.SetAllowedMaxDynamicTableSize(longestHead)
	default:
		if m := contentLength.FindSubmatch(head); m != nil {
			w.skip, _ = strconv.ParseInt(string(m[1]), 10, 64)
		}
		w.skip += int64(len(head) + len(headEnd))
		w.writes, w.chunked = methodWrites(method), chunkedBody.Match(head)
		w.completes = w.writes && !w.chunked
	}
}

func (w *WriteFinder) readChunk() {
	line, _, whole := bytes.Cut(w.rest, []byte("\r\n"))
	size, err := strconv.ParseInt(string(chunkSize.Find(line)), 16, 64)
	switch {
	case !whole:
	case err != nil:
		w.over = true
	case size > 0:
		w.skip = int64(len(line)+len(headEnd)) + size
	case bytes.Contains(w.rest, headEnd): // trailers may follow the last chunk
		w.skip, w.chunked, w.completes = int64(bytes.Index(w.rest, headEnd)+len(headEnd)), false, w.writes
	}
}

// The frames of HTTP/2 (RFC 9113).
const (
	frameHead                                  = 9
	dataFrame, headersFrame, continuationFrame = 0, 1, 9
	endsStream, endsHeaders, padded, weighted  = 0x1, 0x4, 0x8, 0x20
)

func (w *WriteFinder) readFrame() {
	if len(w.rest) < frameHead {
		return
	}
	size, kind, flags := frameHead+int(binary.BigEndian.Uint32(w.rest)>>8), w.rest[3], w.rest[4]
	stream := binary.BigEndian.Uint32(w.rest[5:])
	if kind == headersFrame || kind == continuationFrame {
		if len(w.rest) < size {
			return
		}
		w.readHeaders(stream, flags, w.rest[frameHead:size])
	}
	w.skip = int64(size)
	if (kind == dataFrame || kind == headersFrame) && flags&endsStream != 0 {
		w.completes = w.streams[stream]
		delete(w.streams, stream)
	}
}

func (w *WriteFinder) readHeaders(stream uint32, flags byte, b []byte) {
	if flags&padded != 0 && len(b) > 0 {
		b = b[1:max(len(b)-int(b[0]), 1)]
	}
	if flags&weighted != 0 {
		b = b[min(5, len(b)):]
	}
	w.block = append(w.block, b...)
	if flags&endsHeaders == 0 && len(w.block) <= longestHead {
		return
	}
	fields, err := w.headers.DecodeFull(w.block)
	w.block, w.over = nil, err != nil
	values := map[string]string{}
	for _, f := range fields {
		values[f.Name] = f.Value
	}
	if method := values[":method"]; methodWrites(method) && (method != "POST" || !readingCall.MatchString(values[":path"])) {
		w.streams[stream] = true
	}
}
