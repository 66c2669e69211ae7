package oauth

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

// maxDocument limits a file and a response of an identity provider.
const maxDocument = 1 << 20

func readAll(r io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxDocument+1))
	if len(data) > maxDocument {
		return nil, fmt.Errorf("the content has more than %d bytes", maxDocument)
	}
	return data, err
}

// readFile reads the file that a config names.
func readFile(config, path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // a pipe would block
		return nil, fmt.Errorf("%s: %s is not a regular file", config, path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", config, err)
	}
	defer f.Close()
	data, err := readAll(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %s: %w", config, path, err)
	}
	return data, nil
}

// endpoint is a URL of an identity provider.
type endpoint struct {
	url        *url.URL
	client     *http.Client
	dialer     *net.Dialer
	backoff    time.Duration // before the first retry; it doubles
	maxBackoff time.Duration // no retry begins later after the first attempt (Retry)
}

// defaultTimeout limits a connection attempt and a response, as in jose4j.
const defaultTimeout = 20 * time.Second

// newEndpoint returns an endpoint with the configs backoff.ms and backoff.max.ms. As in Java, variables of the environment set no proxy.
func newEndpoint(s *settings, u *url.URL, backoff string) *endpoint {
	e := &endpoint{
		url: u, dialer: &net.Dialer{Timeout: defaultTimeout},
		backoff: s.duration(backoff+".ms", time.Millisecond, 0), maxBackoff: s.duration(backoff+".max.ms", time.Millisecond, 0),
	}
	transport := &http.Transport{DialContext: e.dialer.DialContext, DisableKeepAlives: true, TLSHandshakeTimeout: defaultTimeout}
	if handshake := s.Handshake; handshake != nil {
		transport.DialTLSContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
			nc, err := e.dialer.DialContext(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
			defer cancel()
			host, _, _ := net.SplitHostPort(addr) // the dialer has accepted it
			conn, err := handshake(ctx, nc, host)
			if err != nil {
				_ = nc.Close()
				return nil, err
			}
			return conn, nil
		}
	}
	e.client = &http.Client{Transport: transport, Timeout: defaultTimeout, CheckRedirect: checkRedirect}
	return e
}

// checkRedirect follows a few redirects for a JWKS, but not from https to http. A request with a secret is never redirected.
func checkRedirect(next *http.Request, before []*http.Request) error {
	if first := before[0]; first.Method != http.MethodGet || len(before) > 5 || first.URL.Scheme == "https" && next.URL.Scheme != "https" {
		return http.ErrUseLastResponse
	}
	return nil
}

// String returns the URL without its user and its query, which may be secret.
func (e *endpoint) String() string { return e.url.Scheme + "://" + e.url.Host + e.url.EscapedPath() }

// atStart returns the endpoint with retries for at most a second, so that a wrong URL is reported quickly.
func (e *endpoint) atStart() *endpoint {
	short := *e
	short.maxBackoff = min(e.maxBackoff, time.Second)
	return &short
}

// call sends a request, with retries, and returns the body of the response.
func (e *endpoint) call(ctx context.Context, method string, header http.Header, body string) ([]byte, error) {
	defer e.client.CloseIdleConnections() // also ends attempts to connect
	end := time.Now().Add(e.maxBackoff)
	for pause := max(e.backoff, time.Millisecond); ; pause *= 2 {
		data, retry, err := e.attempt(ctx, method, header, body)
		if left := time.Until(end); !retry || left <= 0 || !sleep(ctx, min(pause, left)) {
			return data, err
		}
	}
}

func (e *endpoint) attempt(ctx context.Context, method string, header http.Header, body string) (data []byte, retry bool, err error) {
	req, err := http.NewRequestWithContext(ctx, method, e.url.String(), strings.NewReader(body))
	if err != nil {
		return nil, false, withoutURL(err)
	}
	if header != nil {
		req.Header = header.Clone()
	}
	req.Header.Set("Accept", "application/json")
	req.Header.Set("Cache-Control", "no-cache")
	resp, err := e.client.Do(req)
	if err != nil {
		return nil, true, withoutURL(err)
	}
	defer resp.Body.Close()
	data, err = readAll(resp.Body)
	code := resp.StatusCode
	if code == http.StatusOK || code == http.StatusCreated {
		return data, err != nil, err
	}
	retry = code >= 500 || code == http.StatusRequestTimeout || code == http.StatusTooManyRequests
	// Only the error code of RFC 6749 is shown: the other parts of a response may repeat the request.
	var reason struct{ Error string }
	if json.Unmarshal(data, &reason) == nil && reason.Error != "" {
		return nil, retry, fmt.Errorf("HTTP status %d, error %.40q", code, reason.Error)
	}
	return nil, retry, fmt.Errorf("HTTP status %d", code)
}

func withoutURL(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		return u.Err
	}
	return err
}
