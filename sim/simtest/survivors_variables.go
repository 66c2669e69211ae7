package simtest

import (
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/service/promise"
	"trial/internal/xslices"
)

// A package variable can hold any state, such as the ids that a service has seen, or a running total. So a control run of a pass resets
// the user's package variables whenever a process ends, as a real exit would. If a check then fails, the pass relied on them.

// reset is the order for such a run.
type reset struct {
	Only   string   // the one variable to reset, or "" for all
	OfTest []string // see testVariables
}

const (
	mostResets       = 3 // runs of a test with redelivered records, and as many without
	mostVariables    = 8 // that are tried one by one
	variablesSubject = "package variables"
)

// checkVariables makes a pass incomplete if it relies on a package variable that has outlived a process.
func (r *runner) checkVariables(t testing.TB, a attempt, o *outcome) {
	t.Helper()
	kind := fmt.Sprint("reset ", o.Redelivered)
	isDone := slices.Contains(r.examined, variablesSubject) || xslices.Count(r.examined, func(k string) bool { return k == kind }) >= mostResets
	subject := "memory of " + promise.ServiceOf(o.Ended) // as for a survivor
	if isDone || slices.Contains(r.examined, subject) || o.Ended == "" || r.procs == nil || !r.deterministic() {
		return
	}
	r.examined = append(r.examined, kind)
	ofTest := r.testVariables()
	control := func(only string) outcome {
		a.probe = &probeOrder{Reset: &reset{only, ofTest}}
		return r.repeat(a, "")
	}
	// The reset can crash a process that goes on, and the test may keep the results for its own assertions in its variables.
	needs := func(o *outcome, variables ...string) bool {
		isAssertion := o.Mistakes[o.key()] != nil || strings.HasPrefix(o.key(), failedT)
		ofService := !slices.ContainsFunc(variables, func(v string) bool { return isDeclared(v, ofTest) })
		return len(variables) > 0 && (o.Broken != "" || isAssertion && ofService)
	}
	all := control("")
	if all.key() == "" {
		if all.Complete && len(all.restored) == 0 { // the services have no such state
			r.examined = append(r.examined, variablesSubject)
		}
		return
	}
	names, failed := all.restored, &all
	if len(all.restored) > 1 {
		for _, v := range all.restored[:min(len(all.restored), mostVariables)] {
			if one := control(v); needs(&one, v) {
				names, failed = []string{v}, &one
				break
			}
		}
	}
	if needs(failed, names...) {
		headline, _, _ := strings.Cut(failed.printed(0).text, "\n")
		r.examined = append(r.examined, variablesSubject)
		r.leaveOut(t, subject, fmt.Sprintf("the pass relies on the package variable %s, which a real restart would reset. With that reset the run fails: %s\n"+
			"Keep such state in Cluster.Transaction. If the variable is a fake database, see \"Shared memory\" in docs/reference/go.md",
			strings.Join(r.likeliest(names, nil), ", "), headline))
	}
}

// testVariables returns the names of the package variables that the _test.go files declare. Without the source there are none.
func (r *runner) testVariables() (names []string) {
	for _, dir := range xslices.Union(r.dirs) {
		files, _ := filepath.Glob(filepath.Join(dir, "*_test.go"))
		for _, name := range files {
			source, _ := os.ReadFile(name)
			names = append(names, packageVariables(source)...)
		}
	}
	return names
}

// packageVariables returns the names that the var declarations of a file declare. go/parser would lengthen every user's first build.
func packageVariables(source []byte) (names []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	depth, inVar, specDepth, wantsName := 0, false, 0, false
	for last := token.ILLEGAL; last != token.EOF; {
		_, next, text := s.Scan()
		switch next {
		case token.LPAREN, token.LBRACE, token.LBRACK:
			depth++
		case token.RPAREN, token.RBRACE, token.RBRACK:
			depth--
		}
		switch {
		case depth == 0 && (next == token.VAR || next == token.SEMICOLON):
			inVar, specDepth, wantsName = next == token.VAR, 0, next == token.VAR
		case inVar && last == token.VAR && wantsName && next == token.LPAREN:
			specDepth = 1
		case wantsName && next == token.IDENT && last != token.IDENT:
			names = append(names, text)
		default:
			wantsName = wantsName && next == token.COMMA || inVar && next == token.SEMICOLON && depth == specDepth
		}
		last = next
	}
	return names
}

func isDeclared(variable string, names []string) bool {
	return slices.Contains(names, strings.TrimPrefix(path.Ext(variable), "."))
}

// resetVariables obeys a reset, in the process of the control run. What a variable of the test holds in a library may be a server.
func (c *Cluster) resetVariables() {
	if p := c.live.probe; p != nil && p.Reset != nil && p.first != nil {
		c.note(note{Kind: noteRestore, Variables: p.first.RestoreSome(func(variable string, ofLibrary bool) bool {
			return (p.Reset.Only == "" || variable == p.Reset.Only) && !(ofLibrary && isDeclared(variable, p.Reset.OfTest))
		})})
	}
}
