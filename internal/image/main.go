// Command image starts tools/image. Released manuals have this path.
package main

import "trial/internal/moved"

func main() { moved.Go("-C", "../../tools/image", "run", ".") }
