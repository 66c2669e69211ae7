// Package httpcodec (internal) writes the requests of the kubelet's HTTP and gRPC probes, and reads their responses.
//
// Not here: connections, timeouts and following redirects (sim/linux).
package httpcodec

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
)

// Codec implements linux.HTTPCodec.
type Codec struct{}

// parser is linux.ResponseParser.
type parser = func(in []byte, closed bool) (done bool, redirect string, err error)

// longestBody is how much of a response the kubelet reads.
const longestBody = 10 << 10

// StatusText returns the reason phrase of a status.
func (Codec) StatusText(code int) string { return http.StatusText(code) }

// Get returns the request of an httpGet probe.
func (Codec) Get(host, path string, headers map[string][]string) ([]byte, parser, error) {
	target, err := (&url.URL{Scheme: "http", Host: host}).Parse(cmp.Or(path, "/"))
	if err != nil {
		return nil, nil, err
	}
	q := http.Request{Method: http.MethodGet, URL: target, Host: http.Header(headers).Get("Host"), Close: true,
		Header: http.Header{"User-Agent": {"kube-probe/1.34"}, "Accept": {"*/*"}}}
	maps.Copy(q.Header, headers)
	var b bytes.Buffer
	_ = q.Write(&b) // a buffer does not fail
	return b.Bytes(), func(in []byte, closed bool) (bool, string, error) { return httpResult(target, in, closed) }, nil
}

// httpResult reads the response from target. A status from 200 to 399 is a success.
func httpResult(target *url.URL, in []byte, closed bool) (done bool, redirect string, err error) {
	resp, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(in)), nil)
	if err != nil {
		return false, "", nil
	}
	body, err := io.ReadAll(resp.Body)
	whole := err == nil && (resp.ContentLength >= 0 || resp.TransferEncoding != nil)
	if !whole && !closed && len(body) < longestBody {
		return false, "", nil
	}
	next, err := target.Parse(resp.Header.Get("Location"))
	moved := resp.StatusCode/100 == 3 && resp.Header.Get("Location") != "" && err == nil && next.Scheme == target.Scheme && next.Host == target.Host
	if moved {
		return true, next.RequestURI(), nil
	} else if resp.StatusCode < http.StatusOK || resp.StatusCode >= http.StatusBadRequest {
		return true, "", fmt.Errorf("status %d", resp.StatusCode)
	}
	return true, "", nil
}
