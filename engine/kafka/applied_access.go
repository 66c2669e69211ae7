package kafka

import "trial/engine/kafka/control/image"

// onAccessImage applies the ACLs, quotas and credentials of a new image. A broker that closes its logs ignores other
// metadata, but still responds to clients, so it must know who may do what.
func (b *Broker) onAccessImage(_, new *image.Image, delta image.Delta) {
	b.accessImage = new
	if b.lifecycle.state != ShuttingDown {
		return // see onImage
	}
	if delta.ACLs {
		b.updateAuthorizer(new)
	}
	if delta.ClientQuotas {
		b.quotas.set(new.ClientQuotas())
	}
}
