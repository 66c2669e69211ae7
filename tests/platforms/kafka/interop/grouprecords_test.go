package interop

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
)

// Each broker loads the share groups and streams groups that the other one has written.
func TestKafkaAndTrialLoadTheGroupsOfEachOther(t *testing.T) {
	data := t.TempDir()
	k := newKafka(t, "MkU3OEVBNTcwNTJENDM2Qk", alike, filepath.Join(data, "n1"))
	var written []string
	describe := func(s *side, ns string) string {
		ids, r := []string{"g-" + ns}, reader{ns: ns}
		streams := s.ask(&kmsg.StreamsGroupDescribeRequest{Groups: ids}).(*kmsg.StreamsGroupDescribeResponse)
		withoutMemory(&streams.Groups[0])
		offsets := s.ask(&kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: ids[0]}}})
		share := s.ask(&kmsg.ShareGroupDescribeRequest{Version: 1, GroupIDs: ids})
		return fmt.Sprint(r.tree(reflect.ValueOf(streams), ""), r.tree(reflect.ValueOf(share), ""), r.tree(reflect.ValueOf(offsets), ""))
	}
	visit := func(who, addr string, more int) {
		s := &side{link: link{addr: addr}, control: link{addr: addr}}
		defer s.hangUp()
		defer s.control.hangUp()
		(&hunt{t: t}).awaitCoordinators(s)
		for i := range len(written) + more {
			ns := fmt.Sprintf("ns%09d", i)
			if i == len(written) {
				s.play(groupSequence(rand.New(rand.NewPCG(1, uint64(i))), ns))
				written = append(written, describe(s, ns))
			} else if got := describe(s, ns); got != written[i] {
				t.Errorf("%s has loaded\n%s\nwant\n%s", who, got, written[i])
			}
		}
	}
	c := ours(t, serve.Config{Data: data, Settings: alike, ClusterID: k.cluster})
	visit("Trial", c.Addrs()[0], 20)
	stop(t, c)
	k.start()
	visit("Kafka", k.addrs[0], 20)
	k.stop()
	visit("Trial", ours(t, serve.Config{Data: data, Settings: alike}).Addrs()[0], 0)
	for _, part := range []string{"GroupState:Stable", "ActiveTasks:[{", "UserEndpoint:{", "ClientTags:[{", "RepartitionSourceTopics:[{"} {
		if !strings.Contains(fmt.Sprint(written[:20]), part) || !strings.Contains(fmt.Sprint(written[20:]), part) {
			t.Errorf("one broker has written no group with %s", part)
		}
	}
}

// play sends a sequence to one side. It leaves out share sessions, whose end would change the lag of a group.
func (s *side) play(steps []*step) {
	s.begin()
	for _, st := range steps {
		if key := kmsg.Key(st.req.Key()); key == kmsg.ShareFetch || key == kmsg.ShareAcknowledge {
			continue
		}
		if st.bind != nil {
			st.bind(s)
		}
		if resp := s.ask(st.req); st.answered != nil {
			st.answered(s, resp)
		} else if mutates(st.req) {
			s.settle(st.req, resp)
			s.awaitNextMetadata()
		}
	}
	s.awaitNextMetadata() // Kafka completes AlterShareGroupOffsets after its response
}

// withoutMemory clears the fields that a coordinator does not store in __consumer_offsets.
func withoutMemory(g *kmsg.StreamsGroupDescribeResponseGroup) {
	for i := range g.Members {
		g.Members[i].TaskOffsets = nil
	}
	if g.Topology == nil {
		return
	}
	for _, s := range g.Topology.Subtopologies {
		for _, topics := range [][]kmsg.TopicInfo{s.StateChangelogTopics, s.RepartitionSourceTopics} {
			for i := range topics {
				topics[i].NumPartitions = 0
			}
		}
	}
}
