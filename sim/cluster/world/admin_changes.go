package world

import (
	"fmt"
	"strconv"

	"trial/client"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// Limits of what faults add to a cluster. Each partition makes the run slower.
const (
	maxAddedPartitions = 4 // to a topic of the plan
	maxAddedTopics     = 2
)

// adminRequest is one request of a change by an administrator.
type adminRequest struct {
	why  string
	send func(*client.Admin, func(client.AdminReply))
}

// administer makes a change as an administrator. It calls visible when all its requests have succeeded.
func (t Target) administer(kind faults.ChangeKind, visible func()) (why string) {
	if t.Setup.admin == nil || !t.Setup.Finished() {
		return "the topics do not exist yet"
	}
	var list []adminRequest
	for i := range t.Plan.Topics {
		if r, ok := t.adminRequest(kind, &t.Plan.Topics[i]); ok {
			if list = append(list, r); kind == faults.TopicCreated || len(list) == maxMoves {
				break
			}
		}
	}
	open := len(list)
	if open == 0 {
		return "there is nothing more to change"
	}
	for _, r := range list {
		t.request(r.why, r.send, func(ok bool) {
			if !ok {
				return
			}
			if open--; open == 0 {
				t.Soon(visible)
			}
		})
	}
	return ""
}

// adminRequest returns the request that changes a topic of the plan, or creates another one with its replication factor.
func (t Target) adminRequest(kind faults.ChangeKind, of *plan.Topic) (r adminRequest, ok bool) {
	im := t.NewestImage()
	now := im.Topic(of.Name)
	if now == nil {
		return r, false
	}
	switch kind {
	case faults.PartitionsAdded:
		count := int32(len(now.Partitions)) + 1
		r.why = fmt.Sprintf("add partitions to %s, up to %d", of.Name, count)
		r.send = func(a *client.Admin, end func(client.AdminReply)) { a.CreatePartitions(of.Name, count, end) }
		return r, count <= of.Partitions+maxAddedPartitions
	case faults.ConfigAltered: // a config on which no guarantee depends
		c := client.ConfigChange{Name: "index.interval.bytes", Value: strconv.FormatInt(t.Now().Ms()%8192, 10)}
		r.why = fmt.Sprintf("set %s=%s for topic %s", c.Name, c.Value, of.Name)
		r.send = func(a *client.Admin, end func(client.AdminReply)) {
			a.AlterConfigs(client.ResourceTopic, of.Name, []client.ConfigChange{c}, end)
		}
		return r, !t.Plan.Protects(c.Name)
	}
	for n := 1; n <= maxAddedTopics; n++ {
		if spec := (client.TopicSpec{Name: "added" + strconv.Itoa(n), Partitions: 1, Replicas: int16(of.Replicas)}); im.Topic(spec.Name) == nil {
			r.why = "create " + spec.Name
			r.send = func(a *client.Admin, end func(client.AdminReply)) { a.CreateTopic(spec, end) }
			return r, true
		}
	}
	return r, false
}
