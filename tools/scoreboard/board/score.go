package board

import (
	"context"
	"regexp"
	"strings"
)

// Result is the row of one service. Mistake and Twin have the words of the printed board, such as "found" and "passes".
type Result struct {
	Set                  string // of a fixed bug
	Mistake, Twin        string
	Situation            string // that has shown the mistake
	Seconds, TwinSeconds float64
	Decided              bool   // it can run, and each of its trials has a verdict
	Cut                  bool   // it can run, but --budget has ended its trial before a find
	Text                 string // as the command prints it
}

// Names returns the names of the services below a folder.
func Names(folder string) ([]string, error) {
	services, err := findServices([]string{folder})
	var names []string
	for _, s := range services {
		names = append(names, s.name)
	}
	return names, err
}

// Score tries one service below a folder and its twin, with further flags of simrun try. It keeps the reports in out.
func Score(ctx context.Context, simrun, folder, name, out string, flags ...string) (Result, error) {
	services, err := findServices([]string{folder})
	if err != nil {
		return Result{}, err
	}
	services, err = matching(services, "^"+regexp.QuoteMeta(name)+"$")
	if err != nil {
		return Result{}, err
	}
	r, err := newRunner(options{flags: flags, twins: true, out: out}, simrun)
	if err != nil {
		return Result{}, err
	}
	scored, err := r.score(ctx, services[0])
	if err != nil {
		return Result{}, err
	}
	return scored.result(), nil
}

func (r row) result() Result {
	var text strings.Builder
	r.print(&text)
	mistake, at := r.mistake()
	result := Result{
		Mistake: string(mistake), Twin: string(r.correction()), Situation: at.situation, Seconds: r.faulty.Seconds,
		Decided: r.decided(), Text: text.String(),
		Cut: r.faulty.report.BudgetEnded && r.canRun() && r.correction() != noVerdict && at == find{},
	}
	if r.bug != nil {
		result.Set = r.bug.set
	}
	if r.twin != nil {
		result.TwinSeconds = r.twin.Seconds
	}
	return result
}
