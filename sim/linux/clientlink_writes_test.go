package linux_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"trial/sim/linux/clientlink"
)

// endOfWrite follows the last byte of each request that changes data.
const endOfWrite = "<end>"

func grpcCalls(methods ...string) string {
	var all, block bytes.Buffer
	frames, headers := http2.NewFramer(&all, nil), hpack.NewEncoder(&block)
	_ = frames.WriteSettings()
	for i, method := range methods {
		name, writes := strings.CutSuffix(method, endOfWrite)
		block.Reset()
		_ = headers.WriteField(hpack.HeaderField{Name: ":method", Value: "POST"})
		_ = headers.WriteField(hpack.HeaderField{Name: ":path", Value: "/etcdserverpb.KV/" + name})
		_ = frames.WriteHeaders(http2.HeadersFrameParam{StreamID: uint32(2*i + 1), BlockFragment: block.Bytes(), EndHeaders: true, PadLength: uint8(i)})
		_ = frames.WritePing(true, [8]byte{})
		_ = frames.WriteData(uint32(2*i+1), true, []byte("message"))
		if writes {
			all.WriteString(endOfWrite)
		}
	}
	return http2.ClientPreface + all.String()
}

func TestAWriteEndsWithTheLastByteOfItsRequest(t *testing.T) {
	for _, text := range []string{
		"GET /a HTTP/1.1\r\nHost: s3\r\n\r\nPUT /a HTTP/1.1\r\ncontent-length: 7\r\n\r\nPUT\r\n\r\n<end>DELETE /a HTTP/1.1\r\n\r\n<end>HEAD /a HTTP/1.1\r\n\r\n",
		"POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n5;x=y\r\n0\r\n\r\n\r\n0\r\nSum: 1\r\n\r\n<end>PUT /b HTTP/1.1\r\n\r\n<end>",
		grpcCalls("Range", "Txn<end>", "Range", "Txn<end>", "DeleteRange<end>"),
		"\x16\x03\x01PUT /a HTTP/1.1\r\n\r\n",
		"PUT /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n-1\r\n0\r\n\r\n",
		http2.ClientPreface + "\x00\x00\x01\x01\x2d\x00\x00\x00\x01\xff",
	} {
		for _, size := range []int{1, 7, 1000} {
			var w clientlink.WriteFinder
			got := ""
			for part := range strings.SplitSeq(text, endOfWrite) {
				for b := range slices.Chunk([]byte(part), size) {
					got += string(b)
					if w.Sent(b) {
						got += endOfWrite
					}
				}
			}
			if got != text {
				t.Errorf("in pieces of %d bytes:\n%q, want\n%q", size, got, text)
			}
		}
	}
}
