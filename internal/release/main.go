// Command release starts tools/release. Released manuals have this path.
package main

import "trial/internal/moved"

func main() { moved.Go("run", "trial/tools/release") }
