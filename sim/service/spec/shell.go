package spec

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"trial/internal/data/xslices"
	"trial/sim/cluster/scenario"
)

// Compose starts no shell. Trial starts one for a command that cannot mean anything without it, such as several lines. Such a
// script gives the process of the shell to its last command, so that signals reach the service.

func parseShell(script string) (*syntax.File, error) {
	return syntax.NewParser(syntax.KeepComments(true)).Parse(strings.NewReader(script), "")
}

// escapedDollar matches the $$ of Compose where it is not the process id of the shell.
var escapedDollar = regexp.MustCompile(`\$\$([A-Za-z_{(@?!0-9])`)

func unescapeDollars(script string) string { return escapedDollar.ReplaceAllString(script, "$$$1") }

var shells = []string{"sh", "bash", "dash", "ash", "zsh"}

// isScript reports whether a command of a service needs a shell.
func isScript(line string) bool {
	f, err := parseShell(strings.ReplaceAll(line, "$$", "__"))
	if err != nil {
		return strings.ContainsAny(line, ";&|<>\n")
	}
	for i, s := range f.Stmts {
		call, ok := s.Cmd.(*syntax.CallExpr)
		if !ok || len(call.Assigns) > 0 || len(s.Redirs) > 0 || s.Semicolon.IsValid() || s.Negated {
			return true
		}
		if len(s.Comments) > 0 && strings.Contains(line, "\n") {
			return true
		}
		switch first := call.Args[0].Lit(); {
		case i > 0 && call.Pos().Col() == 1 && line[call.Pos().Offset()] != '-': // else the lines are the arguments of one command
			return true
		case i == 0 && (first == "exec" || strings.HasPrefix(first, "~")):
			return true
		case i == 0 && slices.Contains(shells, first[strings.LastIndex(first, "/")+1:]):
		case has[*syntax.CmdSubst](call) || has[*syntax.ArithmExp](call):
			return true
		}
	}
	return false
}

// nodes returns the nodes of a type below a node.
func nodes[T syntax.Node](root syntax.Node) (found []T) {
	syntax.Walk(root, func(n syntax.Node) bool {
		if x, ok := n.(T); ok {
			found = append(found, x)
		}
		return true
	})
	return found
}

func has[T syntax.Node](root syntax.Node) bool { return len(nodes[T](root)) > 0 }

// builtins are the commands of a shell that exec cannot or need not start.
var builtins = strings.Fields(". : [ break cd command continue echo eval exec exit export false kill printf read return set shift source " +
	"test true type ulimit umask unset wait")

// lastCommands returns the commands with which statements can end. stays reports that the shell may wait for others instead.
func lastCommands(stmts []*syntax.Stmt) (calls []*syntax.CallExpr, stays bool) {
	if len(stmts) == 0 {
		return nil, false
	}
	last := stmts[len(stmts)-1]
	var branches [][]*syntax.Stmt
	switch c := last.Cmd.(type) {
	case *syntax.CallExpr:
		if len(c.Args) > 0 && !last.Background && !last.Negated {
			return []*syntax.CallExpr{c}, c.Args[0].Lit() == "wait"
		}
	case *syntax.BinaryCmd:
		if c.Op != syntax.AndStmt && c.Op != syntax.OrStmt {
			return nil, true
		}
		branches, stays = append(branches, []*syntax.Stmt{c.Y}), c.Op == syntax.OrStmt // the service is then the left side
	case *syntax.Block:
		branches = append(branches, c.Stmts)
	case *syntax.IfClause:
		for ; c != nil; c = c.Else {
			branches = append(branches, c.Then)
		}
	case *syntax.CaseClause:
		for _, item := range c.Items {
			branches = append(branches, item.Stmts)
		}
	default:
		stays = true
	}
	for _, branch := range branches {
		more, waits := lastCommands(branch)
		calls, stays = append(calls, more...), stays || waits
	}
	return calls, stays
}

// withExec puts exec before the last commands of a script, unless it has a trap. stays reports that the shell gets the signals
// and does not handle them.
func withExec(script string) (result string, stays bool) {
	f, err := parseShell(script)
	if err != nil { // the shell will name the mistake
		return script, false
	}
	if slices.ContainsFunc(nodes[*syntax.CallExpr](f), func(c *syntax.CallExpr) bool { return len(c.Args) > 0 && c.Args[0].Lit() == "trap" }) {
		return script, false
	}
	functions := nodes[*syntax.FuncDecl](f)
	calls, stays := lastCommands(f.Stmts)
	for _, c := range slices.Backward(calls) {
		name, at := c.Args[0].Lit(), c.Args[0].Pos().Offset()
		if slices.ContainsFunc(functions, func(d *syntax.FuncDecl) bool { return d.Name != nil && d.Name.Value == name }) {
			stays = true
		} else if !slices.Contains(builtins, name) {
			script = script[:at] + "exec " + script[at:]
		}
	}
	return script, stays
}

// checkScript finds the & of a URL without quotes, which would send the program to the background.
func checkScript(script string) error {
	f, err := parseShell(script)
	if err != nil {
		return nil
	}
	for i := 1; i < len(f.Stmts); i++ {
		call, ok := f.Stmts[i].Cmd.(*syntax.CallExpr)
		if before := f.Stmts[i-1]; ok && len(call.Assigns) > 0 && before.Background && before.End().Offset() == call.Pos().Offset() {
			return errors.New("an & would end the command in the middle of an argument; put the argument in quotes")
		}
	}
	return nil
}

// withDotEnv gives a script the variables of .env that it uses and its machine does not have. Its programs do not inherit them.
func (vs *variables) withDotEnv(script string) string {
	f, err := parseShell(script)
	if err != nil {
		return script
	}
	var lines []string
	for _, p := range nodes[*syntax.ParamExp](f) {
		name := cmp.Or(p.Param, &syntax.Lit{}).Value
		if value, ok := vs.dotEnv[name]; ok {
			lines = append(lines, `[ "${`+name+`+set}" ] || `+name+"="+scenario.ShellWord(value)+"; ")
		}
	}
	return strings.Join(xslices.Union(lines), "") + script
}
