// Command toolbox is the shell and the small commands of the container image, in one program. The name by which
// it is started selects the command.
package main

import (
	"os"

	"trial/tools/image/toolbox/commands"
)

func main() { os.Exit(commands.Run(os.Args)) }
