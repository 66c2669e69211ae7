// Package osdisk (internal) executes engine.DiskOp on directories of the operating system. A volume
// is a directory, an operation is one or a few system calls on a worker goroutine, and completions
// are returned in a list. The caller may execute small appends itself, see Appends.
//
// # Invariants
//
//   - operations on one file are executed by one worker at a time, in the order in
//     which they were submitted, and their completions are reported in that order;
//     reads run in parallel to them
//   - syncs of directories run in parallel at the end of a batch of operations on names
//   - one sync of the file system replaces the syncs of many files or directories, if that
//     makes the same data durable
//   - the same order holds for operations on the names of a volume, but those with First
//     overtake others
//   - workers take operations with First, and those on names, before all others
//   - consecutive queued appends to one file become one write,
//     consecutive syncs one sync
//   - no path leads out of the directory of its volume, not even through a symbolic link
//   - only one process at a time can use a volume
//   - when too many files are open, the descriptors of unused files are closed; written
//     data is synced before, and a file without a name keeps its descriptor
//   - after Kill no completion is reported
//
// Two handles on one file share one queue and one file size, so that appends through either of them
// are ordered.
//
// The build tag portable selects on Linux the code that macOS and Windows share, with the restrictions of Windows.
//
// Not here: reactions of a program to an error; retries of a failed operation (there are none).
package osdisk
