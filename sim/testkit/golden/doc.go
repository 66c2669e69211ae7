// Package golden (internal) runs script tests: a file has commands and the expected output after them. It is a
// test that can be read as documentation.
//
//	# What must happen here, and why it matters.
//
//	produce p1 t-0 acks=all a b
//	----
//	n1 append t-0 [0,2) epoch=0
//
//	# A remark about the next command. Several commands may share one output.
//	cut n3 | n1 n2
//	run 5s
//	----
//
// A file begins with its description. The output of a block ends at an empty line. It has
// everything that happened since the previous block, and nothing else.
//
// With UPDATE_GOLDEN=1 in the environment the files are rewritten with the current output. Commit
// the difference only if you can explain every line of it.
//
// # Invariants
//
//   - a rewritten file keeps its description, its remarks and its commands
//   - a file with the right output is never written
//   - every error names file and line
//
// Not here: any command. Each World has its own commands.
package golden
