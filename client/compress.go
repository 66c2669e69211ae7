package client

import (
	"trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

// Codec is a value of compression.type, numbered as in Kafka's batches.
type Codec = codec.ID

// ParseCodec reads a value of a producer's compression.type.
func ParseCodec(name string) (Codec, bool) { return codec.Parse(name) }

// CodecNames lists the values that ParseCodec accepts.
func CodecNames() []string { return codec.Names() }

// A batch is compressed only when it is sent, so a producer must estimate its compressed size
// before. Like Java's client it uses the ratio of earlier batches of the topic
// (CompressionRatioEstimator), in ten thousandths.
const (
	ratioOne         = 10_000
	ratioImproves    = 50  // COMPRESSION_RATIO_IMPROVING_STEP
	ratioDeteriorate = 500 // COMPRESSION_RATIO_DETERIORATE_STEP
	ratioMargin      = 105 // COMPRESSION_RATE_ESTIMATION_FACTOR, in hundredths
)

// estimate returns the estimated size of b when it is sent
// (MemoryRecordsBuilder.estimatedBytesWritten).
func (p *Producer) estimate(b *batch) int {
	if p.cfg.Compression == record.None {
		return b.Records.Len()
	}
	plain := int64(b.Records.Len() - record.HeaderBytes)
	return record.HeaderBytes + int(plain*(ratioOne-b.saved)*ratioMargin/100/ratioOne)
}

// fits reports whether m still fits into b. The new message counts with its uncompressed size
// (MemoryRecordsBuilder.hasRoomFor).
func (p *Producer) fits(b *batch, m *Message) bool {
	return p.estimate(b)+b.Records.AddSize(m.TimestampMs, m.Key, m.Value, m.Headers...) <= b.limit
}

// seal compresses a batch before its first attempt. After that the batch accepts no more messages.
// The compressed form is sent even if it is larger, as in Java's client.
func (p *Producer) seal(t *sendTopic, b *batch) {
	if b.sealed || p.cfg.Compression == record.None {
		return
	}
	b.closed, b.sealed = true, true
	p.h.Probe("client.compressed")
	plain := int64(b.Records.Len() - record.HeaderBytes)
	b.Records.Compress(p.cfg.Compression, p.cfg.CompressionLevel)
	b.ratio = int64(b.Records.Len()-record.HeaderBytes) * ratioOne / plain
	t.learn(b.ratio)
}

// learn updates the estimated ratio of the topic: fast when compression got worse, slowly when it
// got better (CompressionRatioEstimator.updateEstimation).
func (t *sendTopic) learn(observed int64) {
	ratio := ratioOne - t.saved
	switch {
	case observed > ratio:
		ratio = max(ratio+ratioDeteriorate, observed)
	case observed < ratio:
		ratio = max(ratio-ratioImproves, observed)
	}
	t.saved = ratioOne - ratio
}
