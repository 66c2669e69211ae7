// Package simdisk (internal) is a simulated disk: volumes with files and directories. Their content
// survives the processes that write them, and a crash loses what a real file system may lose.
//
// A Volume stores one image, the one that the operating system shows (the page cache). Changes that
// are not durable yet are in a list, with enough data to undo them: for each file the unsynced
// writes and truncations, for the volume the unsynced changes of names. An append adds a record of
// a few words, or none if it continues a record shorter than a page. A sync clears the list. A
// power failure undoes all changes in the list, newest first, which restores the durable image.
// Then it applies a random subset again: each write is kept, lost or torn by sector. UseJournal limits
// that subset by the rules of package ext4.
//
// A file also has the ranges that Rot and Misdirect have damaged, with the bytes that belong there. Checkers get
// them from ReadIntact, and need no list of their own.
//
// Unmodified programs use a volume through a simulated kernel, see Volume.Mount.
//
// # A sync that fails
//
// As on ext4 and XFS (Rebello et al., "Can Applications Recover from fsync
// Failures?", USENIX ATC 2020; ext4_sync_file):
//
//   - The pages that it wanted to write count as clean. Every reader, and every later
//     process, still reads the written data until the power fails. After that the data may
//     be there, lost or torn, and the file may have its old length or end in zeros.
//   - No later sync writes those pages, and the next sync reports success. Only data that
//     is written again after the failure becomes durable with it.
//   - Truncations and names are metadata. They wait in the journal, and the next successful
//     sync makes them durable, including those from before the failure.
//   - The volume has the file engine.SyncFailed from then on. On a real machine a process
//     that is killed within the sync that fails cannot create it; that is not simulated.
//   - An error while the journal is written is another fault: the whole volume is offline
//     from then on (SetOffline).
//
// # Invariants
//
//   - a power failure never changes bytes below the last sync of a file
//   - a kill affects only unfinished operations
//   - operations on one file take effect and complete in order; so do operations
//     on the names of a volume
//   - all random choices use the volume's own streams
//   - every byte and every name that a power failure has removed or restored is in
//     the Loss list that it returns
//
// Not here: files of the operating system (osdisk), the time of a fault (faults).
package simdisk
