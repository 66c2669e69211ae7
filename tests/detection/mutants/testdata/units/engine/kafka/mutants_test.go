package kafka

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/mutant"
)

// A directory with the id of a deleted topic does not belong to a new topic with the
// same name. With REP-29 it does.
func TestREP29TakesTheDirectoryOfADeletedTopic(t *testing.T) {
	for id, want := range map[string]int64{"": 0, "REP-29": 1} {
		mutant.Use(t, id)
		c := newCluster(t, 1, 1, nil)
		c.up()
		topic := c.createTopic("t", 1, 1)
		c.conn(1).call(produceReq("t", topic, 0, -1, batch("old")), 9)
		c.Kill(1)
		// The state is as if the topic had been deleted and created again meanwhile.
		c.Volume(1, 0).WriteFile("t-0/"+partitionMetaFile, encodePartitionMeta([16]byte{9: 9}))
		c.Start(1)
		c.up()
		c.Until("the log is open", 10*clock.Second, func() bool {
			l := c.broker(1).parts.list
			return len(l) == 1 && l[0].phase == online
		})
		if end := c.broker(1).parts.list[0].log.End(); end != want {
			t.Errorf("mutant %q: the log ends at %d, want %d", id, end, want)
		}
		if id != "" && (c.Probe("mutant.reached") == 0) {
			t.Errorf("probes %v", c.Probes())
		}
	}
}

// A session that does not store leader epochs fences only the request that opened
// it.
func TestREP19FencesTheFirstRequestOnly(t *testing.T) {
	for id, want := range map[string]int16{"": kerr.UnknownLeaderEpoch.Code, "REP-19": 0} {
		mutant.Use(t, id)
		c := newCluster(t, 1, 1, nil)
		c.up()
		topic := c.createTopic("t", 1, 1)
		conn := c.conn(1)
		s := openSession(t, conn, 13, topic, 0, 0)
		conn.call(produceReq("t", topic, 0, 1, batch("x")), 9)
		req := sessionReq(s, 1, 0)
		req.Topics = fetchReq("t", topic, 0, 0, 0, 1).Topics
		req.Topics[0].Partitions[0].CurrentLeaderEpoch = 99
		if ps := partitionsIn(conn.call(req, 13).(*kmsg.FetchResponse)); len(ps) != 1 || ps[0].ErrorCode != want {
			t.Errorf("mutant %q: %+v, want code %d", id, ps, want)
		}
	}
}

func TestLOG02RenamesAFileWithoutASync(t *testing.T) {
	mutant.Use(t, "LOG-02")
	h, ended := &recordingHost{Host: probeless{}}, false
	files{h}.replace(0, "dir/name", []byte("what it says"), func(err error) { ended = err == nil })
	want := []engine.DiskOpKind{engine.OpRemove, engine.OpCreate, engine.OpAppend, engine.OpClose, engine.OpRename, engine.OpSyncDir}
	if !ended || !slices.Equal(h.kinds, want) {
		t.Errorf("operations %v, want %v", h.kinds, want)
	}
}

type probeless struct{ engine.Host }

func (probeless) Probe(string) {}
