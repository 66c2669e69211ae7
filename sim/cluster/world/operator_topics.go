package world

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/sim/cluster/plan"
)

// updateTopic changes a topic. It is called again until the change is in the metadata.
func (o *Operator) updateTopic(u *plan.Update) {
	then := func(ok bool) {
		if ok {
			o.next++
		}
	}
	if u.Key != plan.PartitionsKey {
		change := []client.ConfigChange{{Name: u.Key, Value: u.Value, Delete: u.Value == ""}}
		o.admin.AlterConfigs(client.ResourceTopic, u.Topic, change, o.request(fmt.Sprintf("set %s=%s of %s", u.Key, u.Value, u.Topic), then))
		return
	}
	count, _ := strconv.ParseInt(u.Value, 10, 32) // validated
	if t := o.w.NewestImage().Topic(u.Topic); t != nil && len(t.Partitions) >= int(count) {
		o.next++ // the response was lost
		return
	}
	o.admin.CreatePartitions(u.Topic, int32(count), o.request(fmt.Sprintf("widen %s to %d partitions", u.Topic, count), then))
}

// changeTopics creates or deletes a topic at its time. It returns false if nothing is due.
func (o *Operator) changeTopics() bool {
	im := o.w.NewestImage()
	for i := range o.w.Plan.Topics {
		switch t := &o.w.Plan.Topics[i]; {
		case t.From > 0 && t.From <= o.h.Now() && im.Topic(t.Name) == nil:
			o.createTopic(t)
			return true
		case t.From > 0 && !o.creating[t.Name] && im.Topic(t.Name) != nil:
			o.failAsCreated(t)
			return true
		case t.Until > 0 && t.Until <= o.h.Now() && im.Topic(t.Name) != nil:
			o.admin.DeleteTopic(t.Name, o.request("delete "+t.Name, func(bool) {}))
			return true
		}
	}
	return false
}

func (o *Operator) createTopic(t *plan.Topic) {
	first, done := !o.creating[t.Name], o.request("create "+t.Name, func(bool) {})
	o.creating[t.Name] = true
	o.admin.CreateTopic(t.Spec(), func(r client.AdminReply) {
		done(r)
		if first && r.Attempts == 1 && r.Code == kerr.TopicAlreadyExists.Code {
			o.failAsCreated(t)
		}
	})
}

// failAsCreated ends a run in which a topic has the broker's defaults and not the settings of the plan.
func (o *Operator) failAsCreated(t *plan.Topic) {
	o.w.Fail(*o.w.setupFailure("a client created topic %s before its time (from=%v); start the client later, or give it %s=false",
		t.Name, t.From, plan.AutoCreate))
}

// Undone returns the changes that are due but not done.
func (o *Operator) Undone() (out []string) {
	for i := o.next; i < len(o.w.Plan.Updates); i++ {
		if u := &o.w.Plan.Updates[i]; u.At <= o.w.Now() {
			out = append(out, strings.TrimSpace(u.Topic+" "+u.Key+"="+u.Value))
		}
	}
	im := o.w.NewestImage()
	for _, t := range o.w.Plan.Topics {
		switch now := im.Topic(t.Name); {
		case t.From > 0 && t.From <= o.w.Now() && now == nil:
			out = append(out, "create "+t.Name)
		case t.Until > 0 && t.Until <= o.w.Now() && now != nil:
			out = append(out, "delete "+t.Name)
		}
	}
	return out
}
