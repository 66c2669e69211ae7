package command

import (
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/sim/linux/supervisor"
	"trial/sim/service/spec"
	"trial/try/internal/report"
)

// takeRecorded applies the file of --recorded to the command line, and returns the arguments.
func (t *TryCommand) takeRecorded(f *pflag.FlagSet, args []string) ([]string, error) {
	args, err := t.completeLine(f, args)
	if err != nil || t.Recorded == "" {
		return args, err
	}
	if record, err := report.ReadRecord(t.Recorded); err == nil && record.Line != nil && record.Root != "" {
		t.moveToCheckout(f, args, record)
	}
	return args, nil
}

// moveToCheckout makes the recorded paths into the project mean the present checkout. Otherwise a replay would miss a fix there.
// A replay line spells out the recorded words, so they count too.
func (t *TryCommand) moveToCheckout(f *pflag.FlagSet, args []string, record report.Record) {
	file, root := t.file, spec.RootOf(".")
	if f.ArgsLenAtDash() < 0 && len(args) == 1 {
		file = args[0]
	}
	if moved := supervisor.MovePaths(file, record.Root, root); moved == file {
		root = spec.RootOf(filepath.Dir(file))
	} else if !exists(moved) { // the working directory is in no checkout
		return
	}
	move := func(words, recorded []string) []string {
		for i, word := range words {
			if slices.Contains(recorded, word) {
				words[i] = supervisor.MovePaths(word, record.Root, root)
			}
		}
		return words
	}
	move(args, record.Line.Args)
	f.Visit(func(flag *pflag.Flag) { // another path leaves a value valid
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			_ = list.Replace(move(list.GetSlice(), record.Line.Flags[flag.Name]))
		} else if flag.Value.Type() == "string" {
			_ = flag.Value.Set(move([]string{flag.Value.String()}, record.Line.Flags[flag.Name])[0])
		}
	})
}

// completeLine fills in flags and arguments from run.json; those that the user gave take precedence. It does nothing if the user
// chose the faults, as the replay command in a report does.
func (t *TryCommand) completeLine(f *pflag.FlagSet, args []string) ([]string, error) {
	if t.Recorded == "" || firstGiven(f, "faults", "situations", "rounds", "for") != "" {
		return args, nil
	}
	hasTrial := len(args) > 0 || t.file != ""
	record, err := report.ReadRecord(t.Recorded)
	switch {
	case (err != nil || record.Line == nil) && hasTrial: // the report says that it cannot compare the runs
		return args, nil
	case err != nil:
		return nil, input.Errorf("--recorded: %v. Each simrun try run overwrites the previous artifacts; the replay: command of a failure works without them", err)
	case record.Line == nil && exists(defaultTrial):
		return args, nil
	case record.Line == nil:
		return nil, input.Errorf("--recorded: %s contains no command line; use the failure's replay: command", t.Recorded)
	}
	saved := record.Line
	for _, name := range saved.Withheld {
		if name == report.WithheldArgs && !hasTrial {
			return nil, input.Errorf("--recorded: %s omits the command because it may contain a secret; pass it as in the replay: command", t.Recorded)
		} else if name != report.WithheldArgs && !f.Changed(name) {
			return nil, input.Errorf("--recorded: %s omits --%s because it may contain a secret; pass it as in the replay: command", t.Recorded, name)
		}
	}
	if hasTrial {
		delete(saved.Flags, "file")
	}
	err = t.takeFlags(f, record)
	if err == nil && !hasTrial {
		err = f.Parse(saved.Args)
		args = f.Args()
	}
	if err != nil {
		return nil, input.Errorf("--recorded: %s: %v", t.Recorded, err)
	}
	return args, nil
}

// takeFlags sets the flags of a record that were not given.
func (t *TryCommand) takeFlags(f *pflag.FlagSet, record report.Record) error {
	flags := map[string][]string{"seed": {strconv.FormatUint(record.Seed, 10)}, "faults": {record.Faults}}
	for name, values := range record.Line.Flags {
		if !slices.Contains(t.replayed, name) {
			return input.Errorf("--%s is not allowed in a replay command", name)
		}
		flags[name] = values
	}
	flags["env"] = withVariables(flags["env"], t.Env)
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		values, flag := flags[name], f.Lookup(name)
		if len(values) == 0 || flag.Changed && name != "env" {
			continue
		}
		var err error
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			_ = f.Set(name, "") // only Set marks a flag as given, but it would split a value at its commas
			err = list.Replace(values)
		} else {
			err = f.Set(name, values[0])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withVariables puts each given variable at the place of the saved one, because their order is a part of the run.
func withVariables(saved, given []string) []string {
	all := slices.Clone(saved)
	for _, x := range given {
		name, _, _ := strings.Cut(x, "=")
		for i, old := range all {
			if old == name || strings.HasPrefix(old, name+"=") {
				all[i] = x
			}
		}
		all = xslices.AppendNew(all, x)
	}
	return all
}
