package explain

import (
	"github.com/twmb/franz-go/pkg/kmsg"
)

// joins adds the last requests with which a client asked to join the group.
func (t *teller) joins(weight int, client int32) {
	told := 0
	list := t.r.Requests(since(t.at), t.at, kmsg.JoinGroup)
	for i := len(list) - 1; i >= 0 && told < 2; i-- {
		q := &list[i]
		if q.From != client || q.Group != t.v.Group {
			continue
		}
		told++
		t.tell(weight-told, q.At, client, "%s joined %s %s; n%d answered: %s", t.client(client), q.Group, q.Fields, q.To, orNothing(q.Result))
	}
}

func orNothing(s string) string {
	if s == "" {
		return "nothing yet"
	}
	return s
}
