package spec

import (
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux"
)

// SplitCommand returns the arguments of a command line. A line that needs more than quotes runs in a shell.
func SplitCommand(line string) (args []string, err error) {
	return splitCommand(line, func(script string) string { return script })
}

var errOpenQuote = errors.New("the command has an unclosed quote")

// splitCommand lets edit complete a script.
func splitCommand(line string, edit func(script string) string) (args []string, err error) {
	inShell := func() ([]string, error) {
		script, _ := withExec(line)
		return []string{"sh", "-c", edit(script)}, checkScript(line)
	}
	var word *strings.Builder
	var quote rune
	escaped := false
	line = Placeholder.ReplaceAllString(strings.TrimSpace(line), "{{$1}}")
	for _, r := range line {
		switch {
		case escaped && r == '\n', !escaped && (quote == 0 && strings.ContainsRune("|&;<>()*?~\n", r) || quote != '\'' && (r == '$' || r == '`')):
			return inShell()
		case !escaped && quote == 0 && (r == ' ' || r == '\t'):
			if word != nil {
				args, word = append(args, word.String()), nil
			}
			continue
		case word == nil:
			word = &strings.Builder{}
		}
		switch {
		case escaped:
			escaped = false
			if quote != 0 && r != '"' && r != '\\' && r != '$' {
				word.WriteByte('\\')
			}
			word.WriteRune(r)
		case r == '\\' && quote != '\'' && os.PathSeparator != '\\':
			escaped = true
		case r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote = r
		default:
			word.WriteRune(r)
		}
	}
	if quote != 0 {
		return nil, errOpenQuote
	} else if word != nil {
		args = append(args, word.String())
	}
	if len(args) > 0 && (args[0] == "exec" || strings.Contains(args[0], "=")) {
		return inShell()
	}
	return args, nil
}

// Placeholder matches {{name}}. The name of one with a length includes that length, as in {{hex:32}}.
var Placeholder = regexp.MustCompile(`\{\{\s*((?:n|hex):\d+|[a-zA-Z][\w.-]*)\s*\}\}`)

// Fill replaces the placeholders of a text that values has.
func Fill(text string, values func(name string) (string, bool)) string {
	return Placeholder.ReplaceAllStringFunc(text, func(whole string) string {
		if value, ok := values(Placeholder.FindStringSubmatch(whole)[1]); ok {
			return value
		}
		return whole
	})
}

// unknownPlaceholder returns an error for the first placeholder that is not among the names.
func unknownPlaceholder(at Place, names []string, texts ...string) error {
	for _, m := range Placeholder.FindAllStringSubmatch(strings.Join(texts, " "), -1) {
		if !slices.Contains(names, m[1]) {
			return at.Errorf("there is no placeholder %s here; there are {{%s}}", m[0], strings.Join(names, "}}, {{"))
		}
	}
	return nil
}

// CheckPlaceholders returns an error for the first placeholder that no machine has.
func (s *Spec) CheckPlaceholders(at Place, texts ...string) error {
	names := []string{"brokers", "endpoint", "ca", "machine", "replica", "port"}
	if s.Registry {
		names = append(names, "registry")
	}
	for _, v := range s.Services {
		if v.Port != 0 {
			names = append(names, v.Name+".host", v.Name+".port")
		}
	}
	return unknownPlaceholder(at, names, texts...)
}

// Expand replaces the placeholders for a machine.
func (s *Spec) Expand(m *linux.Machine, texts []string) []string {
	value := func(name string) (string, bool) {
		switch name {
		case "brokers":
			return m.Brokers(), true
		case "endpoint":
			return "http://" + m.Address(fmt.Sprint(EndpointNode, ":", EndpointPort)), true
		case "registry":
			return "http://" + m.Address(fmt.Sprint(RegistryNode, ":", RegistryPort)), true
		case "ca":
			return m.File(linux.CAFile), true
		case "machine":
			return m.Name(), true
		case "replica":
			return strconv.Itoa(m.Replica), true
		case "port":
			return strconv.Itoa(m.Port()), true
		}
		service, part, _ := strings.Cut(name, ".")
		v := s.Service(service)
		if v == nil {
			return "", false
		}
		host, port, _ := net.SplitHostPort(m.Address(fmt.Sprint(v.Machines()[0], ":", v.Port)))
		return map[string]string{"host": host, "port": port}[part], true
	}
	texts = slices.Clone(texts)
	for i, text := range texts {
		texts[i] = Fill(text, value)
	}
	return texts
}

// EndpointVariable has the URL of the endpoint.
const EndpointVariable = "ENDPOINT_URL"

// RegistryVariables have the URL of the schema registry.
var RegistryVariables = []string{"SCHEMA_REGISTRY_URL", "KAFKA_SCHEMA_REGISTRY_URL", "SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL"}

// lateVariable matches what interpolation has left of a variable that Trial sets.
var lateVariable = regexp.MustCompile(`\{\{\$(\w+)\}\}`)

// withVariables gives the late variables in arguments their values: those in env, or else those of this process.
func withVariables(args, env []string) []string {
	return xslices.Map(args, func(arg string) string {
		return lateVariable.ReplaceAllStringFunc(arg, func(whole string) string {
			name := lateVariable.FindStringSubmatch(whole)[1]
			for _, v := range env {
				if value, ok := strings.CutPrefix(v, name+"="); ok {
					return value
				}
			}
			return os.Getenv(name)
		})
	})
}
