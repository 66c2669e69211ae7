package kafka

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
)

// ignoreCase makes the volumes of node 1 behave as on macOS: a name leads to the directory that differs only in case.
func (c *cluster) ignoreCase() {
	for v := range engine.VolumeID(c.Volumes(1)) {
		resolve := func(name string) string {
			top, _, _ := strings.Cut(name, "/")
			for _, have := range c.files(1, v) {
				if strings.EqualFold(have, top) {
					return have + name[len(top):]
				}
			}
			return name
		}
		c.Volume(1, v).Refuse(func(op *engine.DiskOp) error {
			if op.Kind == engine.OpMkdir && resolve(op.Path) != op.Path {
				return engine.ErrExist
			}
			op.Path, op.NewPath = resolve(op.Path), resolve(op.NewPath)
			return nil
		})
	}
}

// twins is a broker with topics whose names differ only in case.
type twins struct {
	*cluster
	ids map[string][16]byte
}

func newTwins(t *testing.T, volumes int, ignoreCase bool) twins {
	c := twins{newCluster(t, 1, volumes, nil), map[string][16]byte{}}
	if ignoreCase {
		c.ignoreCase()
	}
	c.up()
	return c
}

func (c twins) create(topic string) {
	c.ids[topic] = c.requestTopic(topic, 1, 1)
}

func (c twins) delete(topic string) {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TopicNames, req.TimeoutMillis = []string{topic}, 10000
	if code := c.conn(1).call(req, 5).(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode; code != 0 {
		c.t.Fatalf("deletion of %s: code %d", topic, code)
	}
}

// produce reports whether a record is acknowledged when the broker is idle.
func (c twins) produce(topic, value string) bool {
	c.Run(2 * clock.Second)
	resp := c.conn(1).call(produceReq(topic, c.ids[topic], 0, -1, batch(value)), 13).(*kmsg.ProduceResponse)
	return resp.Topics[0].Partitions[0].ErrorCode == 0
}

// expect appends the last of the values to a topic, and checks that it has all of them.
func (c twins) expect(topic string, want ...string) {
	c.t.Helper()
	if !c.produce(topic, want[len(want)-1]) {
		c.t.Fatalf("%s accepts no record", topic)
	}
	resp := c.conn(1).call(fetchReq(topic, c.ids[topic], 0, 0, 1000, 1), 17).(*kmsg.FetchResponse)
	if got := values(c.t, resp.Topics[0].Partitions[0].RecordBatches); !slices.Equal(got, want) || c.broker(1).anyOffline() {
		c.t.Fatalf("%s has %q, want %q; a volume is offline: %v", topic, got, want, c.broker(1).anyOffline())
	}
}

func (c twins) expectOffline(topic string) {
	c.t.Helper()
	if c.produce(topic, "other") || c.broker(1).Metrics().OfflineReplicaCount != 1 {
		c.t.Fatalf("%s is not offline", topic)
	}
}

func (c twins) restart() {
	c.Kill(1)
	c.Start(1)
	c.Run(0)
	c.up()
}

func TestOnlyTheSecondOfTwoTwinsIsOffline(t *testing.T) {
	for _, names := range [][2]string{{"orders", "Orders"}, {"Orders", "orders"}} { // a start hosts them in the order of their names
		first, second := names[0], names[1]
		c := newTwins(t, 1, true)
		c.create(first)
		c.create(second)
		c.expect(first, "a")
		c.expectOffline(second)
		c.restart()
		c.expectOffline(second)
		c.expect(first, "a", "b")
		c.delete(second)
		c.expect(first, "a", "b", "c")
		c.create(second)
		c.expectOffline(second)
		c.delete(first)
		c.expect(second, "x")
		c.restart()
		c.expect(second, "x", "y")
	}
}

func TestATwinWaitsForTheDeletionOfTheOther(t *testing.T) {
	c := newTwins(t, 1, true)
	c.create("orders")
	c.expect("orders", "a")
	at := dirAt{0, "orders-0"}
	c.broker(1).blockDir(at)
	c.create("Orders")
	c.Run(clock.Second)
	if p := c.broker(1).parts.get(c.ids["Orders"], 0); p.phase != opening {
		t.Fatalf("the twin is %v", p.phase)
	}
	c.delete("orders")
	c.expect("Orders", "x")
}

func TestATopicCannotTakeTheDirectoryOfTheMetadataLog(t *testing.T) {
	c := newTwins(t, 1, true)
	c.create("__CLUSTER_METADATA")
	c.expectOffline("__CLUSTER_METADATA")
	c.delete("__CLUSTER_METADATA")
	c.restart()
	c.create("t")
	c.expect("t", "a")
}

func TestAMoveNextToATwin(t *testing.T) {
	for ignoreCase, want := range map[bool]string{true: "1/Orders-0", false: "0/Orders-0"} {
		c := newTwins(t, 2, ignoreCase)
		c.create("orders")
		c.expect("orders", "a")
		c.create("Orders") // on the volume with fewer partitions
		c.expect("Orders", "x")
		if code := c.alterDir("Orders", "/volume-0"); code != 0 {
			t.Fatalf("code %d", code)
		}
		c.expect("Orders", "x", "y")
		if got := c.dirsOf(1, "Orders-0"); !slices.Equal(got, []string{want}) {
			t.Errorf("ignore case %v: directories %q, want %s", ignoreCase, got, want)
		}
		b := c.broker(1)
		if p := b.parts.get(c.ids["Orders"], 0); b.assignedDir(p.reg) != b.volumes[p.vol].dir {
			t.Errorf("ignore case %v: the controller has the wrong directory", ignoreCase)
		}
		c.restart()
		c.expect("Orders", "x", "y", "z")
		c.expect("orders", "a", "b")
	}
}
