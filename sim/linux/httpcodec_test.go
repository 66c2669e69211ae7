package linux_test

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"trial/sim/linux/httpcodec"
)

func TestGRPCProbesWithAServerOfHTTP2(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		body, _ := io.ReadAll(q.Body)
		status := map[string]byte{"\x00\x00\x00\x00\x00": 1, "\x00\x00\x00\x00\x04\x0a\x02db": 2}[string(body)]
		if status != 0 && q.URL.Path == "/grpc.health.v1.Health/Check" {
			_, _ = w.Write([]byte{0, 0, 0, 0, 2, 8, status})
		}
	}))
	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	defer server.Close()
	for service, serves := range map[string]bool{"": true, "db": false, "unknown": false} { // unordered: separate cases
		request, parse := httpcodec.Codec{}.CheckHealth("app:80", service)
		conn, err := net.Dial("tcp", server.Listener.Addr().String())
		if err == nil {
			_, err = conn.Write(request)
		}
		var in []byte
		for buffer, ended := make([]byte, 1024), false; !ended; ended, _, _ = parse(in, false) {
			if err != nil {
				t.Fatal(err)
			}
			var n int
			n, err = conn.Read(buffer)
			in = append(in, buffer[:n]...)
		}
		_ = conn.Close()
		if _, _, err := parse(in, false); (err == nil) != serves {
			t.Errorf("%q: %v", service, err)
		}
	}
}
