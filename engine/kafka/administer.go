package kafka

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Administer sends an administrative request to the active controller, with the principal of this
// node. The version of req must be set. done gets the response, whose byte slices are valid only
// during the call, or an error after request.timeout.ms. It is not called if the node ends first.
func (b *Broker) Administer(req kmsg.Request, done func(kmsg.Response, error)) {
	if b.forwards == nil {
		done(nil, errors.New("the node has not read its log directories yet"))
		return
	}
	b.forwards.Send(req, b.settings.ms("request.timeout.ms"), done)
}
