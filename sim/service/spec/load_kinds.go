package spec

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
)

// The rates of loads that start a program for each unit: a command, or the client of a database.
const defaultCommandRate, defaultSQLRate = 1, 4

const mostConcurrency = 16

// IsCommand reports whether the load is a program of the user.
func (l *Load) IsCommand() bool { return l.Command != nil }

func (s *Spec) completeCommand(l *Load) error {
	dir, err := filepath.EvalSymlinks(s.path(l.Dir))
	if err != nil {
		return l.Errorf("the working directory %s does not exist", s.path(l.Dir))
	}
	l.Dir = dir
	if name := filepath.Base(l.Command[0]); slices.Contains([]string{"docker", "docker-compose", "podman"}, name) {
		return l.Errorf("%s is not available in the simulation, but Trial can run the load command in a service's image; in trial.yaml write load: {command: ..., service: NAME}", name)
	}
	err = s.placeCommand(l)
	if err != nil {
		return err
	}
	unfilled := xslices.Map(slices.Concat(l.Command, l.Env), func(text string) string { return Fill(text, l.Values(0, 1, time.Time{})) })
	return cmp.Or(l.refuse(l.misspelt(strings.Join(unfilled, " "))), s.CheckPlaceholders(l.Place, unfilled...), (&Service{Place: l.Place, Command: l.Command}).checkCommand())
}

func (s *Spec) completeSQL(l *Load) error {
	if l.Service == "" {
		return l.Errorf("sql: needs service: with the name of the database")
	}
	return cmp.Or(s.needService(l.Place, l.Service), l.checkPlaceholders(l.SQL))
}

// Loads with the same entity send their units together, with the same placeholders: an order and its payment. The first of them
// leads, and the others follow it.

// Leader returns the load that l follows, or nil.
func (s *Spec) Leader(l *Load) *Load {
	first := s.Loads[slices.IndexFunc(s.Loads, func(o *Load) bool { return o.Entity == l.Entity })]
	if l.Entity == "" || first == l {
		return nil
	}
	return first
}

func (s *Spec) completeEntity(l *Load) error {
	switch first := s.Leader(l); {
	case l.Entity != "" && l.IsCommand():
		return l.Errorf("a command cannot share an entity; let it send all parts")
	case l.Entity != "" && xslices.Count(s.Loads, func(o *Load) bool { return o.Entity == l.Entity }) == 1:
		return l.Errorf("no other workload has the entity %q; give the same one to all workloads that share their ids", l.Entity)
	case first == nil && l.After != 0:
		return l.Errorf("after: needs an earlier workload with the same entity:")
	case first == nil:
	case l.Rate != 0 && l.Rate != first.Rate, l.Keys != 0 && l.Keys != first.Keys, l.File != "":
		return l.Errorf("only the first workload of the entity %q can choose rate:, keys: and file:", l.Entity)
	default:
		l.Rate, l.Keys = first.Rate, first.Keys
	}
	return nil
}
