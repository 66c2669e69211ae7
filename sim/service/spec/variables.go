package spec

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	interpolation "github.com/compose-spec/compose-go/v2/template"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/sim/service/project"
)

// variables has what the values of a file refer to. As in Compose, these are the variables of this process, and then those
// of the file .env beside it.
type variables struct {
	dotEnv map[string]string
	// err says why .env cannot be read. It counts only when a variable is needed: the file may belong to another tool.
	err error
	// files are .env and the files of env_file, and ofFiles has their variables as NAME=VALUE.
	files, ofFiles []string
	notes          []string // about these files
}

func newVariables(dir string) *variables {
	vs, name := &variables{}, filepath.Join(dir, dotenv.DotEnv)
	if info, err := os.Stat(name); err == nil && !info.IsDir() { // a virtual environment of Python may have this name
		vs.dotEnv, vs.err = vs.readFile(name, false, os.LookupEnv)
	}
	return vs
}

func (vs *variables) lookup(name string) (string, bool) {
	if value, ok := os.LookupEnv(name); ok {
		return value, true
	}
	value, ok := vs.dotEnv[name]
	return value, ok
}

// dotEnvError matches an error of package dotenv, and separates the content of the line, which may be a secret.
var dotEnvError = regexp.MustCompile(`^line (\d+): (unexpected character ".*?"|[a-z ]*?(?:value|space)) ?(.*)`)

// readFile reads a file of variables. In a raw one, quotes and $ have no meaning.
func (vs *variables) readFile(name string, raw bool, lookup dotenv.LookupFn) (map[string]string, error) {
	text, err := project.ReadEnvFile(name)
	if err != nil {
		return nil, err
	}
	var values map[string]string
	if raw {
		values = project.ParseRaw(text, lookup)
	} else {
		values, err = vs.parse(name, text, lookup)
	}
	vs.files, vs.ofFiles = append(vs.files, name), append(vs.ofFiles, assignments(values)...)
	if err == nil {
		return values, nil
	}
	m := dotEnvError.FindStringSubmatch(err.Error())
	if m == nil {
		return values, input.Errorf("%s: %v", name, explainTemplate(err))
	}
	if at := strings.LastIndex(text, m[3]); m[3] != "" && at >= 0 { // for an open quote, dotenv names the end of the file
		m[1] = strconv.Itoa(1 + strings.Count(text[:at], "\n"))
	}
	return values, input.Errorf("%s:%s: %s; write lines such as NAME=value", name, m[1], m[2])
}

// parse parses a file of variables, and notes the lines with a variable that is not set. Its name may be a part of a password.
func (vs *variables) parse(file, text string, lookup dotenv.LookupFn) (map[string]string, error) {
	var missing []string
	values, err := dotenv.UnmarshalWithLookup(text, func(name string) (string, bool) {
		value, ok := lookup(name)
		if !ok {
			missing = append(missing, name)
		}
		return value, ok
	})
	for n, line := range strings.Split(text, "\n") {
		for _, m := range bareVariable.FindAllStringSubmatch(line, -1) {
			if _, own := values[m[1]+m[2]]; !own && slices.Contains(missing, m[1]+m[2]) {
				vs.notes = xslices.AppendNew(vs.notes, fmt.Sprintf("%s:%d: a $ refers to an unset variable, which expands to nothing; for a dollar sign put the value in single quotes", file, n+1))
			}
		}
	}
	return values, err
}

// assignments returns variables as NAME=VALUE, sorted by name.
func assignments(values map[string]string) (list []string) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		list = append(list, name+"="+values[name])
	}
	return list
}

// bareVariable matches $$, and a variable without a default.
var bareVariable = regexp.MustCompile(`\$\$|\$([A-Za-z_]\w*)|\$\{(\w+)\}`)

// The braces of placeholders would confuse the search for the end of ${NAME:-{{brokers}}}, so these characters of Unicode's
// private area stand for them meanwhile.
const openMask, closeMask = "\ue000", "\ue001"

var unmaskPlaceholders = strings.NewReplacer(openMask, "{{", closeMask, "}}")

// interpolate replaces the variables in a text as Compose does. It also returns those that have become empty because they are
// not set. The variables named late are left to the machine, as {{$NAME}}.
func (vs *variables) interpolate(text string, late []string) (result string, unset []string, err error) {
	if !strings.Contains(text, "$") {
		return text, nil, nil
	}
	var missing []string
	result, err = interpolation.Substitute(Placeholder.ReplaceAllString(text, openMask+"${1}"+closeMask), func(name string) (string, bool) {
		if slices.Contains(late, name) {
			return openMask + "$" + name + closeMask, true
		}
		value, ok := vs.lookup(name)
		if !ok {
			missing = append(missing, name)
		}
		return value, ok
	})
	if len(missing) > 0 && vs.err != nil {
		return "", nil, vs.err
	}
	for _, m := range bareVariable.FindAllStringSubmatch(text, -1) {
		if name := m[1] + m[2]; slices.Contains(missing, name) {
			unset = append(unset, name)
		}
	}
	return unmaskPlaceholders.Replace(result), unset, explainTemplate(err)
}

// explainTemplate adds to an error of interpolation what would be right.
func explainTemplate(err error) error {
	switch {
	case errors.As(err, new(*interpolation.InvalidTemplateError)):
		return errors.New("invalid variable reference after ${; write ${NAME}, ${NAME:-default} or ${NAME:?message}, or $$ for a dollar sign")
	case errors.As(err, new(*interpolation.MissingRequiredError)):
		return fmt.Errorf("%w; set it in your environment or in .env", err)
	}
	return err
}
