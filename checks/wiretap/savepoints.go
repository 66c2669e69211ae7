package wiretap

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// savepoint is one of the open transaction of a connection.
type savepoint struct {
	name    string
	sent    time.Duration
	command int // its number on the connection
}

var (
	// sqlText matches the strings and comments of SQL, in which a semicolon or a keyword means nothing.
	sqlText          = regexp.MustCompile(`(?s)'(\\.|[^'\\])*'|\$\w*\$.*?\$\w*\$|/\*.*?\*/|--[^\n]*`)
	savepointCommand = regexp.MustCompile(`(?is)^\s*(?:(savepoint)|(release)|rollback(?:\s+work|\s+transaction)?\s+to)\s+(?:savepoint\s+)?(.+?)\s*$`)
)

// followSavepoints reads a statement of PostgreSQL or MySQL that has got its response. It may have several commands.
func (c *StoreConn) followSavepoints(s *Statement) {
	if len(c.savepoints) == 0 && !strings.Contains(strings.ToLower(s.Text), "savepoint") {
		return
	}
	for command := range strings.SplitSeq(sqlText.ReplaceAllString(s.Text, " "), ";") {
		c.commands++
		match := savepointCommand.FindStringSubmatch(command)
		if match == nil {
			if s.firstWrite == 0 && writingSQL.MatchString(command) {
				s.firstWrite = c.commands
			}
			continue
		}
		defines, releases, name := match[1] != "", match[2] != "", savepointName(match[3])
		i := len(c.savepoints) - 1
		for i >= 0 && c.savepoints[i].name != name { // the latest one hides others with its name
			i--
		}
		switch {
		case defines: // also with an error, which may be that of a later command
			c.savepoints = append(c.savepoints, savepoint{name, s.Sent, c.commands})
		case i < 0 || s.Err != "":
		case releases:
			c.savepoints = c.savepoints[:i]
		default:
			c.undoSince(c.savepoints[i], s)
			c.savepoints = c.savepoints[:i+1]
		}
	}
}

// savepointName returns a name as the server compares it. Only double quotes keep capital letters.
func savepointName(written string) string {
	if strings.HasPrefix(written, `"`) {
		return strings.Trim(written, `"`)
	}
	return strings.ToLower(strings.Trim(written, "`"))
}

// undoSince marks the writes of the open transaction after a savepoint.
func (c *StoreConn) undoSince(p savepoint, rollback *Statement) {
	for _, s := range slices.Backward(c.stores.Statements) {
		if s.Sent < p.sent {
			break
		}
		if s.Txn == c.txn && s.firstWrite > p.command && s.UndoneBy == nil {
			s.UndoneBy = rollback
		}
	}
}
