package codec

import (
	"io"

	"github.com/klauspost/compress/zstd"
)

// zstdWindow is the maximum distance of a match when compressing: the default of message.max.bytes.
const zstdWindow = 1 << 20

// zstdSlack is added to the limit that the library gets. The library also counts one of its own
// blocks, and would otherwise reject data that fits exactly.
const zstdSlack = 256 << 10

func (s *state) zstd(dst, src []byte, level int) []byte {
	speed := zstdLevel(level)
	e := &s.zstdEncoders[speed]
	if level == QuickLevel {
		speed, e = zstd.SpeedFastest, &s.zstdQuick
	}
	if *e == nil {
		*e, _ = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true),
			zstd.WithWindowSize(zstdWindow), zstd.WithZeroFrames(true), zstd.WithEncoderLevel(speed), zstd.WithNoEntropyCompression(level == QuickLevel))
	}
	return (*e).EncodeAll(src, dst)
}

// zstdLevel converts Kafka's levels to those of the library. It does not use the highest one, which
// computes with floats: their last bit may differ between machines.
func zstdLevel(level int) zstd.EncoderLevel {
	if level == DefaultLevel {
		return zstd.SpeedDefault
	}
	return min(zstd.EncoderLevelFromZstd(level), zstd.SpeedBetterCompression)
}

func (s *state) unzstd(dst, src []byte, limit int) ([]byte, error) {
	if len(src) == 0 {
		return dst, io.ErrUnexpectedEOF
	}
	if s.zstdDecoder == nil || s.zstdDecoderLimit != limit {
		var err error
		s.zstdDecoder, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxMemory(uint64(max(limit, 0)+zstdSlack)))
		if err != nil {
			return dst, err
		}
		s.zstdDecoderLimit = limit
	}
	from := len(dst)
	dst, err := s.zstdDecoder.DecodeAll(src, dst)
	if err == zstd.ErrDecoderSizeExceeded || err == zstd.ErrWindowSizeExceeded || err == nil && len(dst)-from > limit {
		err = ErrTooLarge
	}
	return dst, err
}

// DropChannels implements reuse.ChannelHolder.
func (s *state) DropChannels() {
	clear(s.zstdEncoders[:])
	s.zstdQuick, s.zstdDecoder = nil, nil
}
