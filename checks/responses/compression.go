package responses

import (
	"cmp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

const (
	compressionType = "compression.type"
	keepCodec       = "producer"
)

// codecNames are the values of compression.type, by the attribute of a batch.
var codecNames = [8]string{"uncompressed", "gzip", "snappy", "lz4", "zstd"}

// codecs follows compression.type. The frames show the codec of a topic that has had one value since its creation. After
// a change only the engine can show when a batch was appended.
type codecs struct {
	used     bool // some topic or broker may have a codec
	topics   map[string]*topicCodec
	names    map[[16]byte]string // of topics
	appended map[replicaKey]appended
}

type topicCodec struct {
	name    string // empty if the topic has none, or may have had several
	created bool
}

type replicaKey struct {
	topic           string
	node, partition int32
}

// appended is the last batch of a leader.
type appended struct {
	at    tick
	base  int64
	codec string
}

func (c *codecs) onConfig(name, value string) {
	c.used = c.used || name == compressionType && value != keepCodec
}

func (c *codecs) onRequest(req kmsg.Request) {
	switch req := req.(type) {
	case *kmsg.CreateTopicsRequest:
		for _, t := range req.Topics {
			name := ""
			for _, e := range t.Configs {
				if v := strings.TrimSpace(text(e.Value)); e.Name == compressionType {
					name = v
					c.onConfig(e.Name, v)
				}
			}
			if known := c.topics[t.Topic]; known == nil {
				c.topics[t.Topic] = &topicCodec{name: name}
			} else if known.name != name {
				known.name = ""
			}
		}
	case *kmsg.DeleteTopicsRequest: // a Metadata request may create it again
		for _, name := range req.TopicNames {
			c.topics[name] = &topicCodec{}
		}
		for _, t := range req.Topics {
			c.topics[cmp.Or(text(t.Topic), c.names[t.TopicID])] = &topicCodec{}
		}
	default:
		for _, a := range alterations(req) {
			if a.replaces || slices.ContainsFunc(a.Configs, func(e configOp) bool { return e.Name == compressionType }) {
				c.topics[a.ResourceName] = &topicCodec{}
			}
		}
	}
}

func (c *codecs) onResponse(req kmsg.Request, resp kmsg.Response) {
	if resp, ok := resp.(*kmsg.CreateTopicsResponse); ok && !req.(*kmsg.CreateTopicsRequest).ValidateOnly {
		for _, t := range resp.Topics {
			if known := c.topics[t.Topic]; known != nil && t.ErrorCode == 0 {
				known.created, c.names[t.TopicID] = true, t.Topic
			}
		}
		delete(c.names, [16]byte{})
	}
}

// OnBatchFact handles a fact that each batch causes.
func (c *Checker) OnBatchFact(node int32, f engine.Fact) {
	if c.codecs.used {
		c.onAppend(node, f)
	}
}

func (c *Checker) onAppend(node int32, f engine.Fact) {
	if f, ok := f.(*view.Appended); ok && f.AsLeader && !f.Control && f.Data != nil {
		c.codecs.appended[replicaKey{f.Topic, node, f.Partition}] = appended{c.next(), f.Base, codecNames[record.Batch(f.Data).Codec()]}
	}
}

func (x *exchange) checkStoredCodec(t *kmsg.ProduceResponseTopic, p *kmsg.ProduceResponseTopicPartition) {
	topic := cmp.Or(t.Topic, x.codecs.names[t.TopicID])
	last, images := x.codecs.appended[replicaKey{topic, x.node, p.Partition}], x.window()
	if last.at < x.began || last.base != p.BaseOffset || images == nil {
		return
	}
	want := ""
	fits := func(im *image.Image) bool {
		want = topicConfig(x.lookup(im), topic, compressionType)
		return want == keepCodec || want == last.codec
	}
	if x.r3.Evaluated++; slices.ContainsFunc(images, fits) {
		return
	}
	// The request may repeat an earlier one, whose batch was still being written.
	if !x.faulted || !slices.ContainsFunc(x.images, func(im *image.Image) bool { return im.Topic(topic) != nil && fits(im) }) {
		x.fail(x.r3, "offset %d of %s-%d, but stored the batch as %s although compression.type is %s", last.base, topic, p.Partition, last.codec, want)
	}
}

func (x *exchange) checkFetchedCodec(t *kmsg.FetchResponseTopic, p *kmsg.FetchResponseTopicPartition) {
	topic := cmp.Or(t.Topic, x.codecs.names[t.TopicID])
	want := x.codecs.topics[topic]
	if want == nil || !want.created || want.name == "" || want.name == keepCodec || x.faulted { // a fault can change or lose configs
		return
	}
	for b, rest, err := record.Next(p.RecordBatches); err == nil; b, rest, err = record.Next(rest) {
		if x.r2.Evaluated++; b.Magic() == 2 && codecNames[b.Codec()] != want.name && !b.Control() && b.NumRecords() > 0 {
			x.fail(x.r2, "a batch at %s-%d@%d that is %s, although the topic was created with compression.type=%s",
				topic, p.Partition, b.BaseOffset(), codecNames[b.Codec()], want.name)
		}
	}
}
