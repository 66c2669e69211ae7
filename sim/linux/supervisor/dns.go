//go:build linux && (amd64 || arm64)

package supervisor

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// nameServer has the address of Docker's. Each machine has its own, so faults of the network do not reach it.
var nameServer = netip.MustParseAddrPort("127.0.0.11:53")

// nameLifetime is the TTL of an answer in seconds, as in Docker.
const nameLifetime = 600

// hosts returns the text of /etc/hosts.
func (m *Machine) hosts() string {
	own := "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n"
	if m.cfg.Hostname != "" { // other replicas may have this name, too
		own += m.cfg.IP.String() + " " + m.cfg.Hostname + "\n"
	}
	if m.cfg.Hosts == nil {
		return own
	}
	return own + m.cfg.Hosts()
}

// reverseName returns the name of the PTR record of an address.
func reverseName(ip netip.Addr) string {
	var b strings.Builder
	for _, part := range slices.Backward(ip.AsSlice()) {
		if ip.Is4() {
			fmt.Fprintf(&b, "%d.", part)
		} else {
			fmt.Fprintf(&b, "%x.%x.", part&15, part>>4)
		}
	}
	if ip.Is4() {
		return b.String() + "in-addr.arpa"
	}
	return b.String() + "ip6.arpa"
}

// records returns the records of one type for a name, and whether the name has any.
func (m *Machine) records(name string, kind dnsmessage.Type) (list []dnsmessage.ResourceBody, exists bool) {
	for line := range strings.Lines(m.hosts()) {
		fields := strings.Fields(line)
		if len(fields) < 2 {
			continue
		}
		ip, err := netip.ParseAddr(fields[0])
		if err != nil {
			continue
		}
		forward := slices.ContainsFunc(fields[1:], func(host string) bool { return strings.EqualFold(host, name) })
		reverse := strings.HasSuffix(name, ".arpa") && name == reverseName(ip)
		exists = exists || forward || reverse
		switch {
		case forward && ip.Is4() && (kind == dnsmessage.TypeA || kind == dnsmessage.TypeALL):
			list = append(list, &dnsmessage.AResource{A: ip.As4()})
		case forward && ip.Is6() && (kind == dnsmessage.TypeAAAA || kind == dnsmessage.TypeALL):
			list = append(list, &dnsmessage.AAAAResource{AAAA: ip.As16()})
		case reverse && kind == dnsmessage.TypePTR && list == nil:
			if host, err := dnsmessage.NewName(fields[1] + "."); err == nil {
				list = append(list, &dnsmessage.PTRResource{PTR: host})
			}
		}
	}
	return list, exists
}

// mayExistOutside reports whether a real network may know a name that the simulation does not. Reverse lookups, names that
// never exist, and the records with which gRPC looks for the configuration of a machine are left out.
func (m *Machine) mayExistOutside(name string) bool {
	for strings.HasPrefix(name, "_") {
		_, name, _ = strings.Cut(name, ".")
	}
	_, known := m.records(name, dnsmessage.TypeA)
	last := name[strings.LastIndex(name, ".")+1:]
	return !known && !slices.Contains([]string{"", "arpa", "invalid", "localhost", "localdomain"}, last)
}

// resolve answers a query of DNS. It returns nil for anything else.
func (m *Machine) resolve(query []byte, overUDP bool) []byte {
	var q dnsmessage.Message
	err := q.Unpack(query)
	if err != nil || q.Response {
		return nil
	}
	a := dnsmessage.Message{Questions: q.Questions, Header: dnsmessage.Header{
		ID: q.ID, Response: true, OpCode: q.OpCode, RecursionDesired: q.RecursionDesired, RecursionAvailable: true}}
	switch {
	case q.OpCode != 0:
		a.RCode = dnsmessage.RCodeNotImplemented
	case len(q.Questions) != 1:
		a.RCode = dnsmessage.RCodeFormatError
	default:
		m.answer(&a, q.Questions[0])
	}
	longest := 512
	for _, r := range q.Additionals {
		if r.Header.Type == dnsmessage.TypeOPT { // EDNS: its class is the size of the client's buffer
			longest = max(longest, int(r.Header.Class))
			a.Additionals = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: dnsmessage.MustNewName("."), Class: r.Header.Class},
				Body: &dnsmessage.OPTResource{}}}
		}
	}
	b, err := a.Pack()
	if overUDP && len(b) > longest {
		a.Truncated, a.Answers = true, nil
		b, err = a.Pack()
	}
	return when(err == nil, b)
}

func (m *Machine) answer(a *dnsmessage.Message, q dnsmessage.Question) {
	name := strings.ToLower(strings.TrimSuffix(q.Name.String(), "."))
	records, exists := m.records(name, q.Type)
	for _, domain := range m.cfg.Domains {
		if host, has := strings.CutSuffix(name, "."+strings.ToLower(domain)); has && !exists {
			records, exists = m.records(host, q.Type)
		}
	}
	for _, body := range records {
		a.Answers = append(a.Answers, dnsmessage.Resource{Body: body,
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: dnsmessage.ClassINET, TTL: nameLifetime}})
	}
	if exists {
		return
	}
	a.RCode = dnsmessage.RCodeNameError
	if m.mayExistOutside(name) {
		m.missing = fmt.Sprintf("a lookup of the name %q, which is outside the simulation", name)
	}
}

// noteMissing names what the last write has asked for in vain.
func (t *thread) noteMissing() {
	if m := t.p.m; m.missing != "" {
		t.noteRefusal(m.missing, false)
		m.missing = ""
	}
}

// nameConn is a TCP connection to the name server. Each message begins with its size.
type nameConn struct {
	s     *socket
	query []byte
}

// Write implements Conn.
func (c *nameConn) Write(b []byte) {
	c.query = append(c.query, b...)
	for len(c.query) >= 2 {
		end := 2 + int(binary.BigEndian.Uint16(c.query))
		if len(c.query) < end {
			return
		}
		answer := c.s.m.resolve(c.query[2:end], false)
		c.query = c.query[end:]
		if answer == nil {
			c.s.Ended(0)
			return
		}
		c.s.Data(append(binary.BigEndian.AppendUint16(nil, uint16(len(answer))), answer...))
	}
}

// Unsent implements Conn. The server reads no more queries while the program reads no answers.
func (c *nameConn) Unsent() int { return when(c.s.silent, c.s.sendBuffer()) }

// SetReading implements Conn.
func (c *nameConn) SetReading(bool) { c.s.Drained() }

// CloseWrite implements Conn.
func (c *nameConn) CloseWrite() { c.s.Ended(0) }

// Close implements Conn.
func (c *nameConn) Close(bool) {}
