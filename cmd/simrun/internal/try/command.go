package try

import (
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/sim/program"
)

// SplitCommand returns the arguments of a command line. A line that needs more than quotes runs in a shell.
func SplitCommand(line string) (args []string, err error) {
	var word *strings.Builder
	var quote rune
	escaped := false
	line = placeholder.ReplaceAllString(strings.TrimSpace(line), "{{$1}}")
	for _, r := range line {
		switch {
		case !escaped && (quote == 0 && strings.ContainsRune("|&;<>()*?~\n", r) || quote != '\'' && (r == '$' || r == '`')):
			return []string{"sh", "-c", line}, nil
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
			if escaped = false; quote != 0 && r != '"' && r != '\\' && r != '$' {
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
		return nil, errors.New("a quote of the command is not closed")
	} else if word != nil {
		args = append(args, word.String())
	}
	if len(args) > 0 && (args[0] == "exec" || strings.Contains(args[0], "=")) {
		return []string{"sh", "-c", line}, nil
	}
	return args, nil
}

var placeholder = regexp.MustCompile(`\{\{\s*([a-zA-Z][\w.-]*)\s*\}\}`)

// fill replaces the placeholders of a text that values has.
func fill(text string, values func(name string) (string, bool)) string {
	return placeholder.ReplaceAllStringFunc(text, func(whole string) string {
		if value, ok := values(placeholder.FindStringSubmatch(whole)[1]); ok {
			return value
		}
		return whole
	})
}

// unknownPlaceholder returns an error for the first placeholder that is not among the names.
func unknownPlaceholder(at Place, names []string, texts ...string) error {
	for _, m := range placeholder.FindAllStringSubmatch(strings.Join(texts, " "), -1) {
		if !slices.Contains(names, m[1]) {
			return at.errorf("there is no placeholder %s here; there are {{%s}}", m[0], strings.Join(names, "}}, {{"))
		}
	}
	return nil
}

func (s *Spec) checkPlaceholders(at Place, texts ...string) error {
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

// expand replaces the placeholders for a machine.
func (s *Spec) expand(m *program.Machine, texts []string) []string {
	value := func(name string) (string, bool) {
		switch name {
		case "brokers":
			return m.Brokers(), true
		case "endpoint":
			return "http://" + m.Address(fmt.Sprint(endpointNode, ":", endpointPort)), true
		case "registry":
			return "http://" + m.Address(fmt.Sprint(registryNode, ":", registryPort)), true
		case "ca":
			return m.File(program.CAFile), true
		case "machine":
			return m.Name(), true
		case "replica":
			return strconv.Itoa(m.Replica), true
		case "port":
			return strconv.Itoa(m.Port()), true
		}
		service, part, _ := strings.Cut(name, ".")
		v := s.service(service)
		if v == nil {
			return "", false
		}
		host, port, _ := net.SplitHostPort(m.Address(fmt.Sprint(v.machines()[0], ":", v.Port)))
		return map[string]string{"host": host, "port": port}[part], true
	}
	texts = slices.Clone(texts)
	for i, text := range texts {
		texts[i] = fill(text, value)
	}
	return texts
}

var registryVariables = []string{"SCHEMA_REGISTRY_URL", "KAFKA_SCHEMA_REGISTRY_URL", "SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL"}

// environment returns the variables of a machine.
func (r *run) environment(v *Service, m *program.Machine) []string {
	own := []string{"ENDPOINT_URL={{endpoint}}"}
	for _, name := range registryVariables {
		if r.spec.Registry {
			own = append(own, name+"={{registry}}")
		}
	}
	return m.Environment(r.javaOptions(v, m), r.spec.expand(m, append(own, v.Env...))...)
}
