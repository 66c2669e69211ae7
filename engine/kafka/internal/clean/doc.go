// Package clean decides which records log compaction keeps, as Kafka's cleaner does
// (KIP-58, KIP-354, KIP-534; Cleaner, CleanedTransactionMetadata, LogCleanerManager,
// SkimpyOffsetMap, MemoryRecords.filterTo). It is pure: it gets bytes and structs and returns
// bytes and decisions. So its functions may run in a worker.
//
// A cleaning round, as package plog runs it:
//
//  1. Log.Dirty returns the offsets that can be cleaned. Log.Wanted reports whether the log must be
//     cleaned now, and Dirty.Filthier which log is first.
//  2. Fill reads the batches of the dirty range and writes the last offset of each key to an
//     OffsetMap. The map may be full before the end of the range: the round ends at OffsetMap.End.
//  3. Group combines the segments below that offset, from the first one of the log on, into new
//     segments. Filter reads the batches of each group and returns the batches and the
//     transaction index of the new segment.
//  4. The new segments replace the old ones, and OffsetMap.End is the checkpoint for the next
//     round.
//
// Fill and Filter read the log in pieces of any size and return after about stepBytes. Pace.Wait
// returns how long to wait before the next piece.
//
// # Invariants
//
//   - records that stay keep their offset, timestamp, key, value and headers, and their batch
//     keeps its last offset
//   - the last value of a key is never removed. At or above OffsetMap.End only data of aborted
//     transactions is removed, and markers without data
//   - the last five sequence numbers and the epoch of each producer that is passed to Filter
//     can still be read from the log, and so can the last offset of the round and of each new
//     segment
//   - a marker stays as long as a batch of its transaction stays
//   - a damaged batch ends the round with an error and never gets a new CRC
//   - the same input gives the same bytes, whatever the size of the pieces
//
// Not here: reading, writing and replacing segments and indexes, checkpoints, and the lock on a
// log that is being cleaned (plog); batches and codecs (internal/kafka/record).
package clean
