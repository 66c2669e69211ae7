package serve

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"trial/engine/kafka/control/image"
	"trial/host/internal/oauth"
	"trial/internal/atomicfile"
	"trial/internal/record"
)

// Security comes from flags and configs, which the data doesn't store. So each log directory records how it was protected, and a
// start that has lost a protection is refused.

// protectionFile has the names of the protections of the last start, one on each line.
const protectionFile = ".protection"

// protection is a way in which a broker restricts its clients.
type protection struct {
	name       string // in protectionFile
	what, keep string // for the error
	// The config offName with the value offValue turns it off on purpose.
	offName, offValue string
}

var (
	bySASL         = protection{"sasl", "SASL logins", "--user or a SASL listener", enabledMechanisms, ""}
	byCertificates = protection{"client-certificates", "client certificates", "ssl.client.auth=required", "ssl.client.auth", "none"}
	bySignedTokens = protection{"signed-tokens", "signed OAuth tokens", "their JWKS", "sasl.oauthbearer.jwks.endpoint.url", ""}
	byTLS          = protection{"tls", "TLS", "--tls or an SSL listener", "ssl.enabled.protocols", ""}
	byAuthorizer   = protection{"authorizer", "an authorizer", "--acl, --super-user or " + authorizerClass, authorizerClass, ""}
)

// protections returns those that this start has, and those that it lacks. One kind of login may replace another, so the
// replaced one is in neither list.
func (c *Cluster) protections() (has []string, lacks []protection) {
	forClients := func(f func(*endpoint) bool) bool {
		return c.anyListener(func(l *endpoint) bool { return l != c.nodes[0].quorum && f(l) })
	}
	hasSASL := forClients(func(l *endpoint) bool { return usesSASL(l.protocol) })
	hasCertificates := forClients(func(l *endpoint) bool { return l.tls != nil && l.tls.RequiresCertificates() })
	hasTLS := forClients(func(l *endpoint) bool { return l.tls != nil })
	hasUnsigned := forClients(func(l *endpoint) bool { return oauth.IsUnsecured(l.security.Bearer) })
	hasSigned := !hasUnsigned && forClients(func(l *endpoint) bool { return l.security.Bearer != nil })
	add := func(p protection, isOn, isReplaced bool) {
		if isOn {
			has = append(has, p.name)
		} else if !isReplaced {
			lacks = append(lacks, p)
		}
	}
	add(bySASL, hasSASL, hasCertificates)
	add(byCertificates, hasCertificates, hasSASL)
	add(bySignedTokens, hasSigned, !hasUnsigned)
	add(byTLS, hasTLS, false)
	add(byAuthorizer, c.hasAuthorizer(), false)
	return has, lacks
}

// checkProtection refuses a start that would open protected data, unless the configs ask for that.
func (c *Cluster) checkProtection() error {
	_, lacks := c.protections()
	for _, n := range c.data.nodes {
		had := n.recordedProtections()
		var what, keep, off []string
		for _, p := range lacks {
			value, isSet := c.cfg.Settings[p.offName]
			if slices.Contains(had, p.name) && (!isSet || strings.TrimSpace(value) != p.offValue) {
				what, keep, off = append(what, p.what), append(keep, p.keep), append(off, "--set "+p.offName+"="+p.offValue)
			}
		}
		if len(what) > 0 {
			return fmt.Errorf("the data of broker %d was protected by %s, and this start would serve it without. Start as before (with %s), "+
				"or turn that protection off with: %s", n.id, strings.Join(what, " and "), strings.Join(keep, "; "), strings.Join(off, " "))
		}
	}
	return nil
}

// recordProtection writes protectionFile. A node needs it in only one directory, because the disks of the others may have failed.
func (c *Cluster) recordProtection() error {
	if c.data.temporary != "" {
		return nil
	}
	has, _ := c.protections()
	text := strings.Join(append(has, ""), "\n")
	for _, n := range c.data.nodes {
		var failed []error
		for _, dir := range n.dirs {
			file := filepath.Join(dir, protectionFile)
			if old, err := os.ReadFile(file); err == nil && string(old) == text {
				continue
			}
			if err := atomicfile.Write(file, []byte(text), 0o644); err != nil {
				failed = append(failed, err)
			}
		}
		if len(failed) == len(n.dirs) {
			return errors.Join(failed...)
		}
	}
	return nil
}

// recordedProtections returns the names of the protections of a node's last start.
func (n *node) recordedProtections() (names []string) {
	isRecorded := false
	for _, dir := range n.dirs {
		text, err := os.ReadFile(filepath.Join(dir, protectionFile))
		names, isRecorded = append(names, strings.Fields(string(text))...), isRecorded || err == nil
	}
	if isRecorded {
		return names
	}
	for _, dir := range n.dirs { // of Apache Kafka or an earlier release
		_ = eachMetadataFile(filepath.Join(dir, metadataLog), func(log []byte) { // the broker reports a log that it can't read
			names = append(names, protectionsIn(log, n.id)...)
		})
	}
	return names
}

// protectionsIn returns the protections that a file of the metadata log shows: the listeners with which a broker has registered,
// and the authorizer without which no ACL can be created.
func protectionsIn(log []byte, id int32) (names []string) {
	const ssl, saslPlaintext, saslSSL = 1, 2, 3 // Kafka's SecurityProtocol
	visit := func(r record.Record) error {
		decoded, _ := image.Decode(r.Value) // the broker reports damaged records
		switch m := decoded.(type) {
		case *image.AccessControlEntry:
			names = append(names, byAuthorizer.name)
		case *image.RegisterBroker:
			for _, e := range m.Endpoints {
				isForClients := m.BrokerID == id && e.Name != nodesListener
				if isForClients && (e.Protocol == saslPlaintext || e.Protocol == saslSSL) {
					names = append(names, bySASL.name)
				}
				if isForClients && (e.Protocol == ssl || e.Protocol == saslSSL) {
					names = append(names, byTLS.name)
				}
			}
		}
		return nil
	}
	for b, rest, err := record.Next(log); err == nil && b.Check() == nil; b, rest, err = record.Next(rest) {
		if !b.Control() {
			_ = b.Each(visit)
		}
	}
	return names
}
