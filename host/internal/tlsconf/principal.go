package tlsconf

import (
	"crypto/tls"
	"strings"
)

// AsksForCertificates reports whether clients of the listener can authenticate with certificates.
func (c *Conf) AsksForCertificates() bool { return c.material().server.ClientAuth != tls.NoClientCert }

// RequiresCertificates reports whether the listener rejects clients without a certificate.
func (c *Conf) RequiresCertificates() bool { return c.get("ssl.client.auth") == "required" }

// CanName reports whether the principal of some certificate may have this name. Without mapping
// rules it must be a distinguished name.
func (c *Conf) CanName(name string) bool {
	rules := c.get("ssl.principal.mapping.rules")
	return rules != "" && rules != "DEFAULT" || strings.Contains(name, "=")
}

// OwnName returns the name that the listener gives the certificate of this node; "" if there is none.
func (c *Conf) OwnName() string {
	own := c.material().identity
	if own == nil || !c.AsksForCertificates() {
		return ""
	}
	distinguished, _ := distinguishedName(own.chain[0].RawSubject) // x509 has parsed it
	name, _ := c.rules.name(distinguished)                         // the handshake reports the error
	return name
}
