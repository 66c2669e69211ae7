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
	"trial/internal/file/atomicfile"
	"trial/internal/kafka/record"
)

// Security comes from flags and configs, which the data doesn't store. So each broker registers with its protections, and the
// cluster refuses a node that lacks one of them, whatever is on its disk. Each log directory has a copy, so that a restart is refused
// before it opens a port or changes the data.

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

	allProtections = []protection{bySASL, byCertificates, bySignedTokens, byTLS, byAuthorizer}
)

// A registration has one mark for each protection: a feature with this prefix, whose highest version is one of the states.
const markPrefix = "trial.protection."

// The states of a protection. The metadata log stores their values.
const (
	unmarked int16 = iota - 1 // by Apache Kafka or an earlier release
	missing
	missingAgain // at the last start with this disk, too
	waived       // turned off on purpose, replaced by another, or needless in the node's role
	enabled
)

func (p protection) stateIn(marks []image.FeatureRange) int16 {
	if i := slices.IndexFunc(marks, func(f image.FeatureRange) bool { return f.Name == markPrefix+p.name }); i >= 0 {
		return marks[i].Max
	}
	return unmarked
}

// unprotectedError refuses a node that lacks protections of a broker.
type unprotectedError struct {
	broker int32
	lacks  []protection
}

func (e *unprotectedError) Error() string {
	var what, keep, off []string
	for _, p := range e.lacks {
		what, keep, off = append(what, p.what), append(keep, p.keep), append(off, "--set "+p.offName+"="+p.offValue)
	}
	return fmt.Sprintf("broker %d protected this cluster's data with %s, and this node would serve it without. Start it with %s, "+
		"or turn that protection off with: %s", e.broker, strings.Join(what, " and "), strings.Join(keep, "; "), strings.Join(off, " "))
}

// checkAgainst returns an error if a node's marks lack a protection that a broker has.
func checkAgainst(broker int32, has func(protection) bool, marks []image.FeatureRange) error {
	lacks := slices.DeleteFunc(slices.Clone(allProtections), func(p protection) bool {
		state := p.stateIn(marks)
		return state != missing && state != missingAgain || !has(p)
	})
	if len(lacks) == 0 {
		return nil
	}
	return &unprotectedError{broker, lacks}
}

// admit is kafka.Config.Admit. It compares a node with all registered brokers, including its own last start.
func admit(cluster *image.Image, marks []image.FeatureRange) error {
	for _, b := range cluster.Brokers() {
		has := func(p protection) bool {
			switch state := p.stateIn(b.Features); {
			case state != unmarked:
				return state == enabled
			case p == byAuthorizer: // ACLs outlast an authorizer that was turned off
				return len(cluster.ACLs()) > 0 && p.stateIn(marks) != missingAgain
			}
			return slices.Contains(protectionsOf(b.Endpoints), p.name)
		}
		if err := checkAgainst(b.ID, has, marks); err != nil {
			return err
		}
	}
	return nil
}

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

// marks returns the marks of a node. It refuses a start that lacks a protection which the node's disk has recorded.
func (c *Cluster) marks(n *node) (marks []image.FeatureRange, err error) {
	has, lacks := c.protections()
	had, isRecorded := n.recordedProtections()
	for _, p := range allProtections {
		state := missing
		switch value, isSet := c.cfg.Settings[p.offName]; {
		case slices.Contains(has, p.name):
			state = enabled
		case !slices.Contains(lacks, p), isSet && strings.TrimSpace(value) == p.offValue, !c.nodes[0].broker && p != byAuthorizer:
			state = waived
		case isRecorded:
			state = missingAgain
		}
		marks = append(marks, image.FeatureRange{Name: markPrefix + p.name, Max: state})
	}
	return marks, checkAgainst(n.id, func(p protection) bool { return slices.Contains(had, p.name) }, marks)
}

// warnOfUnprotectedBrokers names the brokers that registered before the cluster got a protection. They keep running, because
// security is turned on by a rolling restart.
func (c *Cluster) warnOfUnprotectedBrokers() {
	cluster := c.newestImage()
	for _, b := range cluster.Brokers() {
		if e, ok := errors.AsType[*unprotectedError](admit(cluster, b.Features)); ok && b.Active() {
			c.cfg.log().Warn(fmt.Sprintf("broker %d serves this cluster's data without %s: restart it with %s", b.ID, e.lacks[0].what, e.lacks[0].keep))
		}
	}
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
func (n *node) recordedProtections() (names []string, isRecorded bool) {
	for _, dir := range n.dirs {
		text, err := os.ReadFile(filepath.Join(dir, protectionFile))
		names, isRecorded = append(names, strings.Fields(string(text))...), isRecorded || err == nil
	}
	if isRecorded {
		return names, true
	}
	for _, dir := range n.dirs { // of Apache Kafka or an earlier release
		_ = eachMetadataFile(filepath.Join(dir, metadataLog), func(log []byte) { // the broker reports a log that it can't read
			names = append(names, protectionsIn(log, n.id)...)
		})
	}
	return names, false
}

// protectionsIn returns the protections that a file of the metadata log shows: the listeners with which a broker has registered,
// and the authorizer without which no ACL can be created.
func protectionsIn(log []byte, id int32) (names []string) {
	visit := func(r record.Record) error {
		decoded, _ := image.Decode(r.Value) // the broker reports damaged records
		switch m := decoded.(type) {
		case *image.AccessControlEntry:
			names = append(names, byAuthorizer.name)
		case *image.RegisterBroker:
			if m.BrokerID == id {
				names = append(names, protectionsOf(m.Endpoints)...)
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

// protectionsOf returns the protections that the listeners of a registration show.
func protectionsOf(endpoints []image.Endpoint) (names []string) {
	const ssl, saslPlaintext, saslSSL = 1, 2, 3 // Kafka's SecurityProtocol
	for _, e := range endpoints {
		if e.Name != nodesListener && (e.Protocol == saslPlaintext || e.Protocol == saslSSL) {
			names = append(names, bySASL.name)
		}
		if e.Name != nodesListener && (e.Protocol == ssl || e.Protocol == saslSSL) {
			names = append(names, byTLS.name)
		}
	}
	return names
}
