// Package codec compresses and decompresses the records of a batch with the codecs of Kafka's
// clients: gzip, snappy, lz4, zstd (CompressionType).
//
// Any client may read the output, so it has the format of the Java client: gzip members, xerial
// blocks around snappy, an lz4 frame of independent 64 KiB blocks, a zstd frame. Decompression also
// accepts the formats of other clients: raw snappy blocks, lz4 frames with any block size, several
// gzip members, several zstd frames.
//
// # Invariants
//
//   - the same input, codec and level give the same bytes on every machine, whatever the
//     package was used for before; a test checks their hashes
//   - invalid input leads to an error; memory for it is limited to the given limit and a
//     constant
//   - tables and buffers are used again. They come from internal/data/reuse, so that goroutines need not
//     share them
//
// Not here: the compression of magic 0 and 1 (with its wrong lz4 header checksum), dictionaries.
package codec
