package wiretap

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Churn is a new generation of a group, or a machine that takes an id from another one and so fences it.
type Churn struct {
	At      time.Duration
	Machine string
	Fencing bool
	Subject string // such as "group billing" or `transactional.id "billing-1"`
	Group   string // that has rebalanced; "" for a fencing
}

type churn struct {
	list        []Churn
	holders     map[string]int32 // the client that has used an id last
	generations map[string]int32
	present     map[string]map[string]bool // by group, the members that have a generation and have not left
}

// Churn returns all rebalances and fencings, in order.
func (t *Tap) Churn() []Churn { return t.churn.list }

func (t *Tap) rebalanced(at time.Duration, c *conn, group, member string, generation int32) {
	if t.present[group] == nil {
		t.present[group] = map[string]bool{}
	}
	t.present[group][member] = true
	if generation > t.generations[group] {
		t.generations[group] = generation
		t.list = append(t.list, Churn{at, t.machines[c.client], false, "group " + group, group})
	}
}

// gaveUpGeneration notes that a member has left. After the last one, the group may expire and start again at generation 1.
func (t *Tap) gaveUpGeneration(group, member string) {
	if delete(t.present[group], member); len(t.present[group]) == 0 {
		delete(t.generations, group)
	}
}

// claim notes that a client uses an id that only one client may have. id may be nil.
func (t *Tap) claim(at time.Duration, c *conn, config string, id *string, group string) {
	if id == nil {
		return
	}
	subject := fmt.Sprintf("%s %q", config, *id)
	if group != "" {
		subject += " of group " + group
	}
	if before, held := t.holders[subject]; held && before != c.client {
		t.list = append(t.list, Churn{at, t.machines[c.client], true, subject, ""})
	}
	t.holders[subject] = c.client
}

// expiryCheck is the default of transaction.abort.timed.out.transaction.cleanup.interval.ms.
const expiryCheck = 10_000

func (t *Tap) initProducerID(c *conn, _ time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.InitProducerIDRequest)
	if req.TransactionalID == nil {
		return nil
	}
	return func(at time.Duration, resp kmsg.Response) {
		if resp.(*kmsg.InitProducerIDResponse).ErrorCode == 0 {
			t.waitsFor(int64(req.TransactionTimeoutMillis) + expiryCheck)
			t.claim(at, c, "transactional.id", req.TransactionalID, "")
		}
	}
}
