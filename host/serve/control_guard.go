package serve

import (
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
)

// viewPath is the path of the data of the web page, which contain records.
const viewPath = "/ctl/view"

// Guard protects a handler that shows private data, such as profiles. It refuses the requests of other web sites, and
// those without Config.ControlToken.
func (c *Cluster) Guard(next http.Handler) http.Handler { return c.guard(true, "", next) }

// guard is like Guard. Unless anywhere is set, it also refuses other machines. Paths with private data begin with private.
func (c *Cluster) guard(anywhere bool, private string, next http.Handler) http.Handler {
	next = c.RequireToken(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
		if why := c.refusal(anywhere, private, r); why != "" {
			respond(w, http.StatusForbidden, errorBody{why})
			return
		}
		next.ServeHTTP(w, r)
	})
}

// refusal returns the reason why a request is refused, or "".
//
// A web site can give its own name the address of this server (DNS rebinding). A browser then treats the server as a
// part of the site, and only the Host header shows the difference. Programs on other machines may use any name. A
// browser cannot pose as such a program when it changes something, because it sends an Origin header then.
func (c *Cluster) refusal(anywhere bool, private string, r *http.Request) string {
	name, origin, site := hostName(r.Host), r.Header.Get("Origin"), r.Header.Get("Sec-Fetch-Site")
	from, err := url.Parse(origin)
	switch peer := net.ParseIP(hostName(r.RemoteAddr)); {
	case !anywhere && (!peer.IsLoopback() || !isLocalName(name)):
		return "this API accepts only requests from the same machine, to localhost or an IP address; simrun serve --remote-ctl accepts others"
	case site == "cross-site" || site == "same-site" || origin != "" && (err != nil || !strings.EqualFold(from.Host, r.Host)):
		return "this API accepts no requests of other web sites"
	case (origin != "" || strings.HasPrefix(r.URL.Path, private)) && !c.isOwnName(name):
		return "another web site could own the host name in this address; use the IP address, localhost or an advertised host of the brokers"
	}
	return ""
}

// hostName returns the host of an address with or without a port.
func hostName(addr string) string {
	if host, _, err := net.SplitHostPort(addr); err == nil {
		addr = host
	}
	return strings.ToLower(strings.Trim(addr, "[]"))
}

func isLocalName(name string) bool { return name == "localhost" || net.ParseIP(name) != nil }

// isOwnName reports whether a web site cannot have a host name: it is an address, not in the public DNS, or a name of
// this machine or its brokers.
func (c *Cluster) isOwnName(name string) bool {
	dot := strings.LastIndexByte(name, '.')
	if isLocalName(name) || dot < 0 || slices.Contains([]string{".localhost", ".local", ".internal", ".svc"}, name[dot:]) {
		return true
	}
	machine, _ := os.Hostname() // without it the other names remain
	return strings.EqualFold(name, machine) || slices.ContainsFunc(c.addrs, func(addr string) bool { return hostName(addr) == name })
}
