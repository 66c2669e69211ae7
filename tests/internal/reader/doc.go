// Package reader does what the manual tells its reader. [RunCommands] runs the single commands of all pages. [Reader.Follow]
// follows the README or another tutorial in one shell:
//
//	block                               what the test does
//	after a text that ends "as `FILE`:" saves it as that file
//	after "Add this to `FILE`:"         appends it to that file
//	text that begins with "--- FAIL"    takes it as the output of the later sh lines that must fail
//	diff                                changes the saved file that has the old lines; a line @@ separates two changes
//	sh                                  runs each line. It must succeed, unless its remark begins with "# fails"
//	console                             runs each line with "$ ", and compares the output that follows it
//
// Times, hashes and counts depend on the versions of the languages and on the processor. So the test compares only the
// verdict, the labels of lines, and the named lines of code. UPDATE_GOLDEN=1 writes the real output into the pages:
//
//	UPDATE_GOLDEN=1 .ci/full tutorial
//
// The failure of a test on simulated clients, which begins with "--- FAIL", is compared as a whole, and its replay line is run.
//
// A quote that ends with a line "..." is cut after the line with the label of its last line, or else after "result:". One that begins
// with its verdict has only the story and the lines with its labels. A command that succeeds must print no warning.
//
// Not here: the files trial.yaml of the manual (sim/testkit/manual).
package reader
