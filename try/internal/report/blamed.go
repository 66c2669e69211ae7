package report

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/baseline"
	"trial/sim/service/blame"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

// Blame gives the mistake of a failure its place, as that is called on every machine.
func (x *Sources) Blame(e *baseline.Entry, f *ruling.Failure) {
	trail := f.Trail()
	isEarly := trail.Release != nil && trail.Release.Early
	isRefused := trail.Release != nil && !isEarly && slices.ContainsFunc(trail.Acts, func(a identity.Act) bool { return a.Refused })
	hasFailed := isRefused || !isEarly && slices.ContainsFunc(f.InCode, func(f ruling.Finding) bool { return f.Dropped && !f.OnlyShown })
	if i := slices.Index(e.Observed, identity.Consumed); hasFailed && i >= 0 {
		e.Observed = slices.Replace(slices.Clone(e.Observed), i, i+1, identity.Failed)
	}
	if e.Cause == "" && hasFailed {
		e.Cause = baseline.Dropped
	}
	isOfSetting := trail.Setting == identity.ResetToEnd || trail.Setting == identity.WeakAcks
	x.setPlace(e, f, locatingRoles(hasFailed && !isOfSetting, isEarly || isOfSetting, f), isEarly)
}

// setPlace gives a mistake the lines with the best of some roles.
func (x *Sources) setPlace(e *baseline.Entry, f *ruling.Failure, roles []blame.Role, isEarly bool) {
	best := len(roles)
	for _, found := range xslices.Filter(f.InCode, func(f ruling.Finding) bool { return !f.OnlyShown }) {
		places := x.placesOf(found)
		if found.Behaviour != nil && places != nil && e.At == nil { // no line may have the setting, as with a default
			e.At = []baseline.Place{{Role: string(blame.Setting)}}
		}
		for _, p := range places {
			file := x.spec.Hide(x.portable(p))
			rank := slices.Index(roles, p.Role)
			if rank < 0 || rank > best || rank == best && p.Role != blame.Setting || p.Role == blame.Unusual && !found.ForRecord {
				continue
			}
			if rank < best {
				best, e.At = rank, nil
			}
			e.At = xslices.AppendNew(e.At, baseline.Place{Role: string(p.Role), Function: p.Function, File: file, Call: x.callAt(p, found, places)})
			// An automatic commit is early for any work that the code puts off, so its setting does not tell which.
			e.Located = !found.FromSource && !(isEarly && p.Role == blame.Setting)
		}
	}
}

// locatingRoles returns the roles of the lines that may be the place of a mistake, the best first. needsNoError says that the record
// would also have been lost without an exception.
func locatingRoles(isDropped, needsNoError bool, f *ruling.Failure) []blame.Role {
	ofError, ofEffect := []blame.Role{blame.Handler, blame.Exception}, []blame.Role{blame.Send, blame.Call, blame.Statement}
	ofRelease := []blame.Role{blame.Setting, blame.Acknowledgement, blame.Commit}
	switch harm := f.Harm(); {
	case isDropped:
		return slices.Concat(ofError, ofEffect, ofRelease)
	case needsNoError || harm == promise.WrongEffect: // an exception is only the occasion
		return slices.Concat(ofRelease, ofEffect)
	case f.Missing() || f.Kind == promise.Lost: // without a group, no commit proves that a skipped record is gone
		return slices.Concat(ofError, []blame.Role{blame.Unusual}, ofRelease, ofEffect)
	}
	return slices.Concat(ofError, ofRelease, ofEffect)
}

// placesOf returns the lines of a finding, or nil if the source contradicts it. It caches them, because a mistake hits many records,
// and finding the line of a setting needs a search of all files.
func (x *Sources) placesOf(f ruling.Finding) []Place {
	key := fmt.Sprintln(f.Service, f.Places, f.Behaviour, f.Proven, f.FromSource)
	places, ok := x.blamed[key]
	if !ok {
		if f.Behaviour == nil || f.Locate(x.project(f)) {
			places = x.places(f)
		}
		x.blamed[key] = places
	}
	return places
}

// callAt returns the statement that identifies one of the places of a finding, or "".
func (x *Sources) callAt(p Place, f ruling.Finding, all []Place) string {
	switch p.Role {
	case blame.Handler:
		at := f.Places[0]
		at.Line = f.Guarded
		p = x.place(f, at)
	case blame.Unusual:
		p = *cmp.Or(xslices.Find(all, func(p *Place) bool { return p.Role == blame.Condition }), &Place{})
	}
	if len(p.excerpt) == 0 {
		return ""
	}
	return baseline.CallAt(p.excerpt[p.Line-p.first:])
}

// LinesOf returns the lines of a file that an entry names, as a report would show them.
func (x *Sources) LinesOf(file string) []string {
	return xslices.Map(x.lines(filepath.Join(x.dir, file)), func(line string) string { return safeSource(x.spec, line) })
}

// installed matches the file of a package, whose folder depends on the machine.
var installed = regexp.MustCompile(`^.*\b(?:site-packages|dist-packages|node_modules)/(.+)`)

func (x *Sources) portable(p Place) string {
	if match := installed.FindStringSubmatch(p.File); match != nil {
		return baseline.Anywhere + match[1]
	}
	name, err := filepath.Rel(x.dir, filepath.Join(x.Root, p.File))
	if err != nil || !p.InProject {
		return baseline.Anywhere + path.Base(p.File)
	}
	return filepath.ToSlash(name)
}
