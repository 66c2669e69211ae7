package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/acl"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/security"
)

// encryptedHost encrypts every connection that the node opens to another node.
type encryptedHost struct {
	engine.Host
	tls engine.Encryption
	own engine.ListenerID // has the certificates
}

// Dial implements engine.Host.
func (h encryptedHost) Dial(addr string, handler engine.ConnHandler) engine.ConnID {
	return h.tls.DialEncrypted(addr, h.own, handler)
}

// withEncryption returns a host that connects to listeners of other nodes with the name of own. It is h itself if these are
// not encrypted, or if the host is simulated.
func (b *Broker) withEncryption(h engine.Host, own engine.ListenerID) engine.Host {
	if b.encryption == nil || !b.listeners[own].Encrypted {
		return h
	}
	return encryptedHost{h, b.encryption, own}
}

// interBrokerListener returns the own listener at which other brokers connect. Config.Validate has checked that it exists.
func (b *Broker) interBrokerListener() engine.ListenerID {
	i := slices.IndexFunc(b.listeners, func(l Listener) bool { return l.Name == b.interBrokerName })
	return engine.ListenerID(max(i, clientListener))
}

// newClient returns the client of an accepted connection before SASL: the principal is the name in its certificate
// (DefaultKafkaPrincipalBuilder).
func (b *Broker) newClient(c engine.ConnID, l engine.ListenerID, peer string) acl.Client {
	client := acl.Client{Principal: acl.Anonymous, Host: hostOf(peer)}
	if b.encryption != nil {
		if name, ok := b.encryption.Certified(c); ok {
			client.Principal, client.Node = "User:"+name, b.listeners[l].Security.IsNode(security.Certificate, name)
		}
	}
	return client
}

// checkStores refuses a change of this broker's configs with which a listener could not use its key store or trust store. It
// calls then afterwards, unless the connection has ended.
//
// Kafka reads the files for every client, before the controller checks the permission. Here a client without the
// permission gets only the controller's refusal, and so learns nothing about files.
func (r *request) checkStores(list []alteration, then func()) {
	b := r.b
	i := slices.IndexFunc(list, func(a alteration) bool { return !a.done && a.key.Type == image.ResourceBroker && a.key.Name != "" })
	if i < 0 || b.encryption == nil || !r.allowedCluster(kmsg.ACLOperationAlterConfigs) {
		then()
		return
	}
	after, _ := b.alteredConfigs(&list[i]) // preprocessBroker has reported its error
	b.encryption.CheckTLS(after, func(err error) {
		if b.stopped || r.dropped() {
			return
		}
		if err != nil {
			list[i].refuse(kerr.InvalidRequest, "%v", invalidDynamic(err.Error()))
		}
		then()
	})
}

// updateStores passes the dynamic configs of this node to its encrypted listeners.
func (b *Broker) updateStores() {
	if b.encryption != nil {
		b.encryption.UseTLS(b.dynamicConfigs(image.BrokerResource(b.cfg.NodeID)))
	}
}
