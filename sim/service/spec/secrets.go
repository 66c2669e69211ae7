package spec

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"trial/internal/text/secret"
)

// Hide returns a text without secrets.
func (s *Spec) Hide(text string) string { return s.Redaction.Text(text) }

// findSecrets collects the secrets of all variables and commands. The spec may be incomplete.
func (s *Spec) findSecrets() {
	if s.variables == nil { // a program may read .env itself
		s.variables = newVariables(s.Dir)
	}
	from := secret.Sources{Variables: os.Environ(), Declared: s.declaredSecrets()}
	for _, v := range s.releases() {
		from.Public, from.Variables = append(from.Public, v.Name), append(from.Variables, v.Env...)
		if len(v.Command) > 0 {
			from.Public = append(from.Public, filepath.Base(v.Command[0]))
		}
		from.Commands = append(from.Commands, withVariables(v.Command, v.Env))
	}
	for _, l := range s.LoadsAndSteps() {
		from.Variables = append(from.Variables, l.Env...)
	}
	from.Variables = append(from.Variables, s.variables.ofFiles...)
	for _, t := range s.Topics {
		from.Public = append(from.Public, t.Name)
	}
	for _, u := range s.Users {
		from.Commands = append(from.Commands, []string{"password=" + u.Password})
	}
	var fields any
	text, _ := json.Marshal(s) // WriteInputs needs a spec that JSON can encode, too
	_ = json.Unmarshal(text, &fields)
	from.Commands = append(from.Commands, commandsIn("", fields)...)
	s.Redaction = secret.Find(from)
}

// commandsIn returns the commands in a field of a spec, which is given as JSON. So a new probe or hook counts without a change here.
func commandsIn(field string, value any) (commands [][]string) {
	switch x := value.(type) {
	case string:
		if field == "Request" {
			return [][]string{strings.Fields(x)}
		}
	case []any:
		var words []string
		for _, item := range x {
			if word, isText := item.(string); isText {
				words = append(words, word)
			}
			commands = append(commands, commandsIn("", item)...)
		}
		if strings.HasSuffix(field, "Command") || field == "Entrypoint" || field == "Rows" {
			commands = append(commands, words)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(x)) {
			if text, isText := x[key].(string); isText && (field == "Headers" || field == "Configs") {
				commands = append(commands, []string{key + "=" + text})
			}
			commands = append(commands, commandsIn(key, x[key])...)
		}
	}
	return commands
}

// declaredSecrets returns the variables that the key secrets of a project names, as NAME=VALUE.
func (s *Spec) declaredSecrets() []string {
	values := map[string]string{}
	if s.Project != nil {
		for _, secret := range s.Project.Secrets() {
			if secret.Environment != "" {
				values[secret.Environment] = secret.Content
			}
		}
	}
	return assignments(values)
}
