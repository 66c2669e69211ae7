package run

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
)

// add adds a broker to the voters of the metadata quorum, and expel removes it: add voter n3,
// remove voter n1 over n2. The request is sent to the active controller, directly or through another
// broker. The script continues at once, and the response is printed when it arrives.
func (p *play) add(args []string) error   { return p.reseat("add", args) }
func (p *play) expel(args []string) error { return p.reseat("remove", args) }

func (p *play) reseat(what string, args []string) error {
	if len(args) != 2 && (len(args) != 4 || args[2] != "over") || args[0] != "voter" {
		return fmt.Errorf("%s voter n3 [over n2]", what)
	}
	boss, ok := p.s.Controller()
	if !ok {
		return errors.New("no active controller")
	}
	over := int32(p.s.run.NodeID(boss))
	ids, err := p.ids(slices.DeleteFunc(slices.Clone(args[1:]), func(a string) bool { return a == "over" }))
	if err != nil {
		return err
	}
	if len(ids) > 1 {
		over = ids[1]
	}
	var req kmsg.Request
	if dir := p.lines.dirs[ids[0]]; what == "add" {
		r := kmsg.NewPtrAddRaftVoterRequest()
		r.VoterID, r.VoterDirectoryID, r.TimeoutMillis = ids[0], dir, 30_000
		r.Listeners = []kmsg.AddRaftVoterRequestListener{{Name: "CONTROLLER", Host: "n" + strconv.Itoa(int(ids[0])), Port: 9093}}
		req = r
	} else {
		r := kmsg.NewPtrRemoveRaftVoterRequest()
		r.VoterID, r.VoterDirectoryID = ids[0], dir
		req = r
	}
	if _, err := p.ask(over, kmsg.NewPtrApiVersionsRequest()); err != nil { // opens the connection to this broker
		return err
	}
	scripted.WithClient(p.admin, func(a *client.Admin) {
		a.Cluster().Do(over, req, func(r *client.Reply) {
			text := fmt.Sprint(r.Err)
			switch resp := r.Resp.(type) {
			case *kmsg.AddRaftVoterResponse:
				text = said(resp.ErrorCode)
			case *kmsg.RemoveRaftVoterResponse:
				text = said(resp.ErrorCode)
			}
			p.lines.add(scriptLine{rank: rankClient, who: "admin", what: what, text: "voter " + args[1] + " " + text})
		})
	})
	return nil
}

// reassign changes the replicas of a partition, or cancels this: reassign t-0 n3,n4,
// reassign t-0 cancel.
func (p *play) reassign(args []string) error {
	if len(args) != 2 {
		return errors.New("reassign t-0 n3,n4, or reassign t-0 cancel")
	}
	topic, partition := plan.SplitPartition(args[0])
	q := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
	q.Partition = partition
	if args[1] != "cancel" {
		ids, err := p.ids(strings.Split(args[1], ","))
		if err != nil {
			return err
		}
		q.Replicas = ids
	}
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.TimeoutMillis = 30_000
	t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
	t.Topic, t.Partitions = topic, append(t.Partitions, q)
	req.Topics = append(req.Topics, t)
	resp, err := p.ask(-1, req)
	if err != nil {
		return err
	}
	code := resp.(*kmsg.AlterPartitionAssignmentsResponse).Topics[0].Partitions[0].ErrorCode
	p.lines.add(scriptLine{rank: rankClient, who: "admin", what: "reassign", part: args[0], text: said(code)})
	return nil
}
