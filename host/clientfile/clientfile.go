// Package clientfile (internal) formats the lines of the files with which clients connect to a cluster.
//
// # Invariants
//
//   - Java reads each value as it was given
//
// Not here: which files and configs a client gets (host/serve, cmd/simrun).
package clientfile

import (
	"fmt"
	"strings"
	"unicode/utf16"
)

// Property returns a line for java.util.Properties.
func Property(name, value string) string {
	var out strings.Builder
	for _, unit := range utf16.Encode([]rune(value)) {
		switch {
		case unit == '\\':
			out.WriteString(`\\`)
		case unit < ' ' || unit > '~':
			fmt.Fprintf(&out, `\u%04x`, unit)
		default:
			out.WriteByte(byte(unit))
		}
	}
	return name + "=" + out.String() + "\n"
}

// Login returns the sasl.jaas.config of a user with a password.
func Login(module, user, password string) string {
	return fmt.Sprintf(`%s required username=%s password=%s;`, module, Quote(user), Quote(password))
}

// Quote returns a text as a quoted word of a JAAS config.
func Quote(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`).Replace(text) + `"`
}
