package spec

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
)

func (f *Flags) changePromises(s *Spec) error {
	kinds, err := f.parseKinds(s)
	if err != nil {
		return err
	}
	like, err := f.promise()
	if err != nil {
		return err
	}
	// models say which records have which effects: the promises of the file, or else the flags.
	var models []*Promise
	for _, p := range xslices.Filter(s.Promises, (*Promise).hasTarget) {
		if flag := firstSet("--out", f.Out, "--calls", f.Calls, "--lines", f.Lines); flag != "" && len(models) > 0 && p.EffectsKey() != models[0].EffectsKey() {
			return flag.Errorf("the file's guarantees check several outputs, %s and %s; change the one that you mean in the file", models[0].Target(), p.Target())
		}
		xslices.FindOrAdd(&models, p, func(m **Promise) bool {
			return (*m).From == p.From && (*m).EffectsKey() == p.EffectsKey() && (*m).Where == p.Where
		})
	}
	chooses := slices.ContainsFunc(kinds, isMain)
	if len(models) == 0 {
		models = like.forEach(f.sources(s))
		if like.hasTarget() && !chooses && !slices.Contains(kinds, promise.Within) {
			kinds = slices.Insert(kinds, 0, promise.AtLeastOnce)
		}
	}
	old := s.Promises
	if chooses {
		s.Promises = xslices.Filter(old, func(p *Promise) bool { return !isMain(p.Kind) })
	} else if !like.hasTarget() && !slices.Contains(kinds, promise.Within) && s.isOfFile() {
		s.addDefaultPromise()
	}
	if f.Within != 0 {
		kinds = xslices.AppendNew(kinds, promise.Within)
	}
	for _, kind := range kinds {
		s.addPromises(kind, old, models)
	}
	s.addDefaultPromise()
	return f.changeKeys(s, like)
}

// isMain reports whether --promise with this kind replaces the promises of a file. The other kinds are added to those.
func isMain(k promise.Kind) bool {
	return IsAboutResult(k) || k == Linearizable || HasEffects(k) && k != promise.Within
}

func (p *Promise) hasTarget() bool { return !IsAboutResult(p.Kind) && p.Target() != "" }

// parseKinds returns the kinds of --promise, and applies no-crash-loop=false.
func (f *Flags) parseKinds(s *Spec) (kinds []promise.Kind, err error) {
	for _, text := range f.Promises {
		name, off := strings.CutSuffix(text, "=false")
		kind, err := ParseKind(name)
		switch {
		case err != nil:
			return nil, Place("--promise").Errorf("%v", err)
		case off && kind != promise.NoCrashLoop:
			return nil, Place("--promise").Errorf("omit %s instead of setting it to false", name)
		case off:
			s.AllowsCrashLoops = true
			s.Promises = slices.DeleteFunc(s.Promises, func(p *Promise) bool { return p.Kind == kind })
		default:
			s.AllowsCrashLoops = s.AllowsCrashLoops && kind != promise.NoCrashLoop
			kinds = xslices.AppendNew(kinds, kind)
		}
	}
	return kinds, nil
}

// promise returns one that has the values of the flags.
func (f *Flags) promise() (p *Promise, err error) {
	p = &Promise{Place: "--promise", Topic: f.Out, DeadLetter: f.DeadLetter}
	if f.Calls != "" {
		p.Calls = &f.Calls
	}
	if f.Lines != "" {
		p.Lines, err = regexp.Compile(f.Lines)
	}
	if err != nil {
		return nil, Place("--lines").Errorf("%v", err)
	}
	if f.By != "" {
		p.By, err = ParseSelector(f.By)
	}
	if f.As != "" && err == nil {
		p.As, err = ParseSelector(f.As)
	}
	if err != nil {
		return nil, Place("--by and --as").Errorf("%v", err)
	}
	return p, nil
}

// sources returns where the records of a new promise come from. With a load command, --in is the topic that it writes.
func (f *Flags) sources(s *Spec) []string {
	if len(f.In) > 0 {
		return f.In
	} else if len(s.Loads) == 0 {
		return []string{""} // Complete asks for a load
	}
	return xslices.Union(xslices.Map(s.Loads, (*Load).Source))
}

// addPromises adds the promises of a kind that the file had, or else new ones like the models.
func (s *Spec) addPromises(kind promise.Kind, old, models []*Promise) {
	own := xslices.Filter(old, func(p *Promise) bool { return p.Kind == kind })
	switch {
	case s.Promised(kind):
	case len(own) > 0:
		s.Promises = append(s.Promises, own...)
	case !HasEffects(kind):
		s.Promises = append(s.Promises, &Promise{Place: "--promise", Kind: kind})
	default:
		for _, m := range models {
			p := *m
			p.Place, p.Kind = "--promise", kind
			s.Promises = append(s.Promises, &p)
		}
	}
}

// changeKeys applies --by, --as, --dead-letter, --within and --unless to the promises of a spec.
func (f *Flags) changeKeys(s *Spec, like *Promise) error {
	flag := firstSet("--by", f.By, "--as", f.As, "--dead-letter", f.DeadLetter)
	if f.Within != 0 {
		flag = "--within"
	}
	if flag != "" && s.isOfFile() && !slices.ContainsFunc(s.Promises, (*Promise).hasTarget) {
		return flag.Errorf("it needs a per-record guarantee such as at-least-once, and there is none; name an output, as with --out invoices")
	}
	if f.Unless != nil && s.isOfFile() && !slices.ContainsFunc(s.Promises, func(p *Promise) bool { return HasEffects(p.Kind) || p.Kind == SameResult }) {
		return Place("--unless").Errorf("it needs same-result or a per-record guarantee such as at-least-once, and there is neither")
	}
	for _, p := range s.Promises {
		if p.Kind == promise.Within {
			p.Within = cmp.Or(f.Within, p.Within)
		}
		if f.Unless != nil && (HasEffects(p.Kind) || p.Kind == SameResult) {
			p.Unless = f.Unless
		}
		if !p.hasTarget() {
			continue
		}
		if like.hasTarget() {
			p.Topic, p.Calls, p.Lines, p.Ends, p.Rows, p.On, p.EachInstance = like.Topic, like.Calls, like.Lines, nil, nil, "", false
		}
		if f.By != "" {
			p.By = like.By
		}
		if f.As != "" {
			p.As = like.As
		}
		p.DeadLetter = cmp.Or(f.DeadLetter, p.DeadLetter)
	}
	return nil
}
