// Package record reads, checks, changes and builds record batches of magic 2, the only format that
// Kafka 4 writes (KIP-98; DefaultRecordBatch, DefaultRecord).
//
// A Batch is a view of bytes that another part of the program owns. Base offset and partition
// leader epoch are outside of the CRC and are changed in place. A changed timestamp needs a new
// CRC. Only another codec or fewer records need a new encoding, see Recompress and Rewriter. The
// codecs are in package codec.
//
// # Invariants
//
//   - accessors may be used only on a Batch that Next returned; all other functions accept
//     any bytes without a panic
//   - a Batch made by Builder passes Check, and Each returns the records that were added
//
// Not here: the rules by which a broker accepts a batch (plog), the choice of records that a log
// cleaner removes (engine/kafka/internal/clean), partitioners.
package record
