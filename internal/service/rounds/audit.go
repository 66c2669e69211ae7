package rounds

import (
	"time"

	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/verdict"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// Audit turns the results of promise.Audit into warnings.
type Audit struct {
	promise.Audit
	// CommitLine returns the source line that last committed or marked an offset on a machine by a time, as in main.go:36. The
	// result is "" if that is unknown.
	CommitLine func(machine string, by time.Duration) string
}

// StuckCommit calls promise.Audit.AwaitCommits.
func (a Audit) StuckCommit(w promise.CommitWait) []exits.Warning {
	if x := a.AwaitCommits(w); x != nil {
		return a.warnings(exits.StuckCommit, *x)
	}
	return nil
}

// Commits returns the warnings that need no guarantee.
func (a Audit) Commits() []exits.Warning { return a.warnings(exits.Duplicates, a.StaleCommits()...) }

// Outputs calls promise.Audit.Duplicates.
func (a Audit) Outputs(b *promise.Check, statements []*wiretap.Statement) []exits.Warning {
	return a.warnings(exits.Duplicates, a.Duplicates(b, statements)...)
}

func (a Audit) warnings(kind exits.Kind, found ...promise.Suspicion) (list []exits.Warning) {
	for _, x := range found {
		w := Warning(kind, &x)[0]
		if x.Committer != "" {
			w.Line = a.CommitLine(x.Committer, x.At)
		}
		if w.Line != "" {
			w.Headline += "; it commits at " + w.Line
		}
		list = append(list, w)
	}
	return list
}

// OutputNotes returns promise.Check.OutputNotes. Another outcome needs no action, so only a verbose report shows it.
func OutputNotes(b *promise.Check, whyIncomplete string) []verdict.Note {
	return xslices.Map(b.OutputNotes(whyIncomplete), func(x promise.Remark) verdict.Note {
		return verdict.Note{Code: string(x.Code), Text: x.Text, Verbose: x.Code == promise.OtherOutcome}
	})
}

// Warning returns a suspicion as a warning of some kind, or none for nil.
func Warning(kind exits.Kind, x *promise.Suspicion) []exits.Warning {
	if x == nil {
		return nil
	}
	return []exits.Warning{{Kind: kind, Service: x.Service, Subject: x.Subject, Headline: x.Headline, At: x.At, Stack: x.Details}}
}
