package spec

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"trial/sim/linux"
)

// readCommand sets the command of a service. As in Compose, command has the arguments of entrypoint.
func (s *Service) readCommand(entrypoint, command value) {
	parts := slices.DeleteFunc([]value{entrypoint, command}, func(v value) bool { return !v.given() || v.isEmpty() })
	for _, v := range parts {
		switch line := v.commandLine(); {
		case v.Kind == yaml.SequenceNode:
			v.items(func(v value) { s.Command = append(s.Command, v.argument(s)) })
		case len(parts) == 1 && isScript(line):
			script, stays := withExec(unescapeDollars(line))
			v.check(checkScript(line))
			s.Command, s.shellStays = []string{"sh", "-c", v.r.spec.variables.withDotEnv(script)}, stays
		case isScript(line) && strings.ContainsAny(line, ";&|<>"):
			v.failf("entrypoint and command are combined without a shell; write a list, as in [sh, -c, 'a && b']")
		default:
			s.Command = append(s.Command, v.words(s)...)
		}
	}
}

// commandLine returns a command that is no list, as it is written.
func (v value) commandLine() string {
	if v.Kind == yaml.SequenceNode {
		return ""
	}
	return Placeholder.ReplaceAllString(strings.TrimSpace(v.raw()), "{{$1}}")
}

// lateVariables are those that Trial sets. Commands get the values of their machine.
func (v value) lateVariables(s *Service) []string {
	names := append(linux.MachineVariables(s.Port != 0), EndpointVariable)
	if v.r.spec.Registry {
		names = append(names, RegistryVariables...)
	}
	return names
}

func (v value) argument(s *Service) string { return v.interpolate(v.raw(), v.lateVariables(s), s) }

// Compose would cut a command at an operator of the shell that comes from a variable, such as the & of a URL. So characters of
// Unicode's private area stand for the operators while it is split, and on Windows also for the separator of paths.
var maskOperators, unmaskOperators = func() (*strings.Replacer, *strings.Replacer) {
	var mask, unmask []string
	for i, r := range ";&|<>()`" + string(os.PathSeparator) {
		mask, unmask = append(mask, string(r), string(rune(0xe010+i))), append(unmask, string(rune(0xe010+i)), string(r))
	}
	return strings.NewReplacer(mask...), strings.NewReplacer(unmask...)
}()

// words interpolates a command and splits it, as Compose does.
func (v value) words(s *Service) []string {
	line := strings.ReplaceAll(v.commandLine(), "\\\n", "")
	var words types.ShellCommand
	if words.DecodeMapstructure(maskOperators.Replace(v.interpolate(line, v.lateVariables(s), s))) != nil {
		v.failf("%v", errOpenQuote)
	}
	for i := range words {
		words[i] = unmaskOperators.Replace(words[i])
		if i > 0 && !slices.Contains([]string{"-cp", "-classpath", "--class-path"}, words[i-1]) && slices.Contains(strings.Fields(line), words[i]) {
			v.notePattern(words[i], s)
		}
	}
	return words
}

// notePattern says so if a shell would replace a word by the names of files.
func (v value) notePattern(word string, s *Service) {
	if files, _ := filepath.Glob(filepath.Join(v.r.spec.path(s.Dir), word)); len(files) > 0 && strings.ContainsAny(word, "*?") {
		v.notef("%s is not expanded, because the command runs without a shell, as in Compose; begin the command with exec to use one", word)
	}
}

// command returns a command that Compose does not have, such as that for rows. A line is one for the shell of the machine, and a
// list is passed as it is.
func (v value) command() (args []string) {
	if v.Kind == yaml.SequenceNode {
		v.items(func(v value) { args = append(args, v.raw()) })
	} else if line := v.commandLine(); line != "" {
		var err error
		args, err = splitCommand(unescapeDollars(line), v.r.spec.variables.withDotEnv)
		v.check(err)
	}
	if len(args) == 0 {
		v.failf("the command is empty")
	}
	return args
}
