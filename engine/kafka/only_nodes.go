package kafka

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
)

// handleBrokerFetch handles a fetch request at a listener of a broker. If followers have a listener
// of their own, a client of another listener cannot act as one: its fetch offset would move the high
// watermark. With an authorizer, the permission ClusterAction decides instead, as in Kafka.
func handleBrokerFetch(r *request) {
	req := r.body.(*kmsg.FetchRequest)
	follower := req.ReplicaID
	if req.Version >= 15 {
		follower = req.ReplicaState.ID
	}
	if follower >= 0 && r.b.authorizer == nil && !r.b.admitsFollowers(r.conn.listener) {
		r.b.h.Logf(engine.Warn, "client %s fetches as broker %d, but not at the listener %s", r.conn.peer, follower, r.b.interBrokerName)
		r.closeConnection("it is not a broker")
		return
	}
	handleFetch(r)
}

// admitsFollowers reports whether followers may use a listener.
func (b *Broker) admitsFollowers(l engine.ListenerID) bool {
	for i := range b.listeners {
		if b.listeners[i].OnlyNodes {
			return i == int(l)
		}
	}
	return true
}
