// Command scoreboard starts tools/scoreboard. Released manuals have this path.
package main

import "trial/internal/moved"

func main() { moved.Go("run", "trial/tools/scoreboard") }
