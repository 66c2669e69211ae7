package bytes

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/snappy/xerial"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"trial/internal/data/reuse"
)

// maxRecords is the maximum size of the decompressed records of a batch.
const maxRecords = 128 << 20

var (
	errCodec = errors.New("batch has an unknown codec")
	errBomb  = errors.New("records decompress to more than 128 MiB")
)

// decoders has a reader for each codec. A new reader allocates much more memory than most batches have.
type decoders struct {
	packed bytes.Reader
	gzip   gzip.Reader
	lz4    *lz4.Reader
	zstd   *zstd.Decoder
}

// DropChannels implements reuse.ChannelHolder.
func (d *decoders) DropChannels() { d.zstd = nil }

var spareDecoders reuse.Values[decoders]

// open returns a reader for data that is compressed with gzip (1), lz4 (3) or zstd.
func (d *decoders) open(codec int16, packed []byte) (_ io.Reader, err error) {
	d.packed.Reset(packed)
	switch codec {
	case 1:
		return &d.gzip, d.gzip.Reset(&d.packed)
	case 3:
		if d.lz4 == nil {
			d.lz4 = lz4.NewReader(nil)
		}
		d.lz4.Reset(&d.packed)
		return d.lz4, nil
	}
	if d.zstd == nil {
		if d.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxRecords)); err != nil {
			return nil, err
		}
	}
	return d.zstd, d.zstd.Reset(&d.packed)
}

// decompressed returns the records, decompressed if necessary.
func (b *Batch) decompressed() ([]byte, error) {
	switch b.Attributes & 7 {
	case 0:
		return b.RecordsEncoded, nil
	case 2:
		return unsnappy(b.RecordsEncoded)
	case 1, 3, 4:
	default:
		return nil, errCodec
	}
	d := spareDecoders.Get()
	defer spareDecoders.Put(d)
	var out []byte
	stream, err := d.open(b.Attributes&7, b.RecordsEncoded)
	if err == nil {
		out, err = io.ReadAll(io.LimitReader(stream, maxRecords+1))
	}
	if err != nil {
		return nil, fmt.Errorf("records do not decompress: %w", err)
	}
	if len(out) > maxRecords {
		return nil, errBomb
	}
	return out, nil
}

// unsnappy decodes raw snappy or xerial's framing. The library reads the decompressed size from the
// input, so the capacity limits it: 3 bytes of snappy produce at most 64 bytes.
func unsnappy(packed []byte) ([]byte, error) {
	out, err := xerial.DecodeCapped(make([]byte, 0, min(32*len(packed)+64, maxRecords)), packed)
	if err != nil {
		return nil, fmt.Errorf("records do not decompress: %w", err)
	}
	return out, nil
}
