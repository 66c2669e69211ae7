package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// outsideCore matches the files that get no mutants, by their path in the module.
var outsideCore = regexp.MustCompile(strings.Join([]string{
	// Bugs that were planted by hand are not compiled in.
	`/mutants\w*\.go$`,
	// These report to the checkers or to people. A mutant there is a wrong report, not a wrong broker.
	`/view/`, `(facts|inspect|metrics|traffic|loggers|dump|owed\w*|consistency)\.go$`,
	// Tables of configs, and code for real hosts: setup, data of old releases and Trial's own settings for quick tests.
	`/(setup|configs|ondemand)/`, `/(ondemand\w*|moved|applied\w*)\.go$`,
	// Security is not part of the core.
	`/(sasl|acl|security)/`, `(access\w*|acls?|sasl|credentials|tokens?|authentication|encryption|login|security)\.go$`,
	// Streams groups have only random requests as their workload.
	`streams`,
}, "|"))

// population returns every possible mutant of the packages, in the order of the source.
func population(root string, patterns []string) ([]*mutant, error) {
	pkgs, err := packages.Load(&packages.Config{Dir: root,
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo}, patterns...)
	if err != nil {
		return nil, err
	}
	var all []*mutant
	for _, p := range pkgs {
		if len(p.Errors) > 0 {
			return nil, p.Errors[0]
		}
		for _, f := range p.Syntax {
			file := p.Fset.File(f.Pos())
			path, err := filepath.Rel(root, file.Name())
			if err != nil || !filepath.IsLocal(path) {
				return nil, fmt.Errorf("package %s is not in this module; name packages such as ./engine/kafka/txn", p.PkgPath)
			}
			if path = filepath.ToSlash(path); outsideCore.MatchString(path) {
				continue
			}
			text, err := os.ReadFile(file.Name())
			if err != nil {
				return nil, err
			}
			s := &source{path: path, text: string(text), file: file, syntax: f, info: p.TypesInfo}
			all = append(all, s.mutants()...)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no code of the core; name packages such as ./engine/kafka/txn", strings.Join(patterns, ","))
	}
	return all, nil
}

// draw returns up to n mutants that do not overlap. Each has a rank from the seed and its site, so an edit of other
// code leaves most of a sample as it is.
func draw(all []*mutant, seed uint64, n int) []*mutant {
	rank := make(map[*mutant][]byte, len(all))
	for _, m := range all {
		sum := sha256.Sum256(fmt.Append(nil, seed, m.site))
		rank[m] = sum[:]
	}
	var sample []*mutant
	for _, m := range slices.SortedFunc(slices.Values(all), func(a, b *mutant) int { return bytes.Compare(rank[a], rank[b]) }) {
		if len(sample) < n && !slices.ContainsFunc(sample, m.overlaps) {
			sample = append(sample, m)
		}
	}
	return sample
}

// undetected finds the mutants that an earlier hunt did not detect in today's source. The code of gone has changed.
func undetected(all, earlier []*mutant) (found, gone []*mutant) {
	for _, e := range earlier {
		if e.Failure != "" {
			continue
		}
		i := slices.IndexFunc(all, func(m *mutant) bool { return m.site == e.site })
		if i < 0 || slices.ContainsFunc(found, all[i].overlaps) {
			gone = append(gone, e)
		} else {
			found = append(found, all[i])
		}
	}
	return found, gone
}
