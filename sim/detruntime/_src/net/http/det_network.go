package http

import (
	"net"
	"net/url"
	_ "unsafe" // for go:linkname
)

// detNetwork is a part of Network in trial/sim/internal/process, which describes the methods.
type detNetwork interface {
	Lookup(host string) net.IP
	Host(ip net.IP) string
	Private(key any, create func() any) any
}

//go:linkname runtime_detNetwork runtime.detNetwork
func runtime_detNetwork() any

// detFirstDefault stays shared by all processes when a program replaces DefaultTransport by a wrapper of it.
var detFirstDefault = DefaultTransport

// detOwn returns the calling process's copy of the default transport, and t if it is another one. A connection
// belongs to one machine, and its goroutines end with the process that has dialled.
func (t *Transport) detOwn() *Transport {
	n, ok := runtime_detNetwork().(detNetwork)
	if !ok || RoundTripper(t) != detFirstDefault && RoundTripper(t) != DefaultTransport {
		return t
	}
	return n.Private(t, func() any {
		own := t.Clone()
		if t.TLSNextProto["h2"] != nil { // the copy of the TLS config offers HTTP/2
			own.ForceAttemptHTTP2 = true
		}
		return own
	}).(*Transport)
}

// detFor returns the transport for a request. A copy lacks the protocols of RegisterProtocol; the one for https is
// HTTP/2, which each copy registers again.
func (t *Transport) detFor(req *Request) *Transport {
	if runtime_detNetwork() == nil || req == nil || req.URL == nil || req.URL.Scheme != "https" && t.alternateRoundTripper(req) != nil {
		return t
	}
	return t.detOwn()
}

// detProxy returns the proxy of the environment, except for simulated hosts.
func detProxy(to *url.URL) (*url.URL, error) {
	proxy, err := envProxyFunc()(to)
	if n, ok := runtime_detNetwork().(detNetwork); ok && proxy != nil {
		if host := to.Hostname(); n.Host(net.ParseIP(host)) != "" || n.Lookup(host) != nil {
			return nil, nil
		}
	}
	return proxy, err
}
