package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/file/input"
	"trial/internal/text/spell"
)

// FlagError adds the correct flag or a valid value to the error for a wrong flag.
func FlagError(cmd *cobra.Command, err error) error {
	if unknown, is := errors.AsType[*pflag.NotExistError](err); is {
		name := unknown.GetSpecifiedName()
		if word := unknown.GetSpecifiedShortnames(); len(name) == 1 || word != "" {
			if f := cmd.Flags().Lookup(strings.SplitN(word, "=", 2)[0]); f != nil {
				return input.Errorf("unknown flag -%s; did you mean --%s?", f.Name, f.Name)
			}
			return input.Errorf("unknown flag -%s", name)
		}
		if name == "seed" && cmd.Name() == "run" {
			return input.Errorf("unknown flag --seed; to run one seed: simrun run --first-seed 3 --seeds 1")
		}
		var known []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, "--"+f.Name) })
		return input.Errorf("unknown flag --%s%s", name, DidYouMean("--"+name, known))
	}
	if wrong, is := errors.AsType[*pflag.InvalidValueError](err); is {
		f := wrong.GetFlag()
		return input.Errorf("--%s %q: write %s", f.Name, wrong.GetValue(), valueOf(f))
	}
	return input.Wrong(err)
}

// valueOf describes the values that a flag accepts, with a valid example.
func valueOf(f *pflag.Flag) string {
	switch f.Value.Type() {
	case "int", "int32", "int64":
		example := f.DefValue
		if example == "0" {
			example = "3"
		}
		return "a whole number, as in --" + f.Name + " " + example
	case "int32Slice":
		return "whole numbers, as in --" + f.Name + " 1,2"
	case "uint64":
		return "a whole number from 0, as in --" + f.Name + " 7"
	case "float64":
		return "a number, as in --" + f.Name + " 0.5"
	case "time":
		return "a number and a unit, as in --" + f.Name + " 30s, 10m, 2h or 3d"
	case "bool":
		return "true or false, as in --" + f.Name + "=true"
	}
	return "a " + f.Value.Type()
}

// DidYouMean suggests the known word that is most similar to a misspelt one, if there is
// one.
func DidYouMean(word string, known []string) string {
	best, least := "", min(3, len(strings.Trim(word, "-"))/3+1)+1
	for _, k := range known {
		d := spell.Distance(strings.ToLower(word), k)
		if strings.HasPrefix(k, word) || strings.HasPrefix(word, k) {
			d = min(d, 1)
		}
		if d < least {
			best, least = k, d
		}
	}
	if best == "" {
		return ""
	}
	return "; did you mean " + best + "?"
}
