package escape

import "al.essio.dev/pkg/shellescape"

// ShellWord quotes an argument for a POSIX shell if necessary.
func ShellWord(s string) string { return shellescape.Quote(s) }

// ShellLine returns the command line for some arguments.
func ShellLine(words []string) string { return shellescape.QuoteCommand(words) }
