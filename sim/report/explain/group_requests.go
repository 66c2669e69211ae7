package explain

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/report/recording"
)

// joins adds the last requests with which a client asked to join the group.
func (t *teller) joins(weight int, client int32) {
	own := func(q recording.Request) bool { return q.From == client && q.Group == t.v.Group }
	for i, q := range t.lastRequests(2, since(t.at), own, kmsg.JoinGroup) {
		t.tell(weight-1-i, q.At, client, "%s joined %s %s; n%d answered: %s", t.client(client), q.Group, q.Fields, q.To, orNothing(q.Result))
	}
}

func orNothing(result string) string { return cmp.Or(result, "nothing yet") }
