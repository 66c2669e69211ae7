// Mutants prints the path of an overlay that plants all mutants in Trial's engine and clients:
//
//	go run -overlay "$(go run ./tools/mutants)" ./cmd/simrun run --mutant REP-22
//	go test -C tests -overlay "$(go run ./tools/mutants)" ./detection/mutants
//
// The overlay has edited copies of source files, so write it again after each change. Package catalog describes the edits.
package main

import (
	"fmt"
	"os"

	"trial/tools/mutants/catalog"
)

func main() {
	overlay, err := catalog.Overlay()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		fmt.Println("tools/mutants-has-failed") // the go command would ignore an empty -overlay
		os.Exit(1)
	}
	fmt.Println(overlay)
}
