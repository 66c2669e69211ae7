package project

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// compose-go logs each variable that is not set. Trial has notes for that.
func init() { logrus.SetOutput(io.Discard) }

// Extension is the key of what only Trial needs.
const Extension = "x-trial"

// File is a Compose file with its YAML document.
type File struct {
	Name    string
	Content *yaml.Node
}

// Options say how to read a project.
type Options struct {
	// Files are merged as by docker compose -f. The first one is in the directory of the project.
	Files []File
	// Env has the variables of the shell and of .env.
	Env      map[string]string
	Profiles []string
	// LeaveOut names services that do not run. Keep names those that run although they are tools or create topics.
	LeaveOut, Keep []string

	// lenient accepts mistakes that concern only the start of containers, such as an undeclared volume or a required variable.
	lenient bool
}

// Find returns the files that Compose reads in a directory without -f; none if it has no project.
func Find(dir string, env map[string]string) (files []string) {
	if list := env[consts.ComposeFilePath]; list != "" {
		return strings.Split(list, cmp.Or(env[consts.ComposePathSeparator], string(os.PathListSeparator)))
	}
	for _, names := range [][]string{cli.DefaultFileNames, cli.DefaultOverrideFileNames} {
		i := slices.IndexFunc(names, func(name string) bool {
			_, err := os.Stat(filepath.Join(dir, name))
			return err == nil
		})
		if i < 0 {
			break
		}
		files = append(files, filepath.Join(dir, names[i]))
	}
	return files
}

// Load reads a project.
func Load(o Options) (*Project, error) {
	var unset []string
	model, err := o.load(func(name string, empty bool) {
		if empty {
			unset = xslices.AppendNew(unset, name)
		}
	})
	if err != nil {
		return nil, err
	}
	if profiles := model.DisabledServices.GetProfiles(); len(model.Services) == 0 && len(profiles) > 0 {
		slices.Sort(profiles)
		return nil, fmt.Errorf("no service is active; set %s to %s", consts.ComposeProfiles, phrase.List(profiles, "or"))
	}
	for _, name := range o.LeaveOut {
		if _, known := model.AllServices()[name]; !known {
			return nil, fmt.Errorf("there is no service %q to leave out; the services are %s", name, phrase.List(model.ServiceNames(), "and"))
		}
	}
	for _, name := range model.ServiceNames() {
		s := model.Services[name]
		if s.Extensions[Extension] != nil {
			return nil, fmt.Errorf("service %s has its %s from another file; move that to services in the %[2]s of this one", name, Extension)
		}
		if slices.Contains(o.LeaveOut, name) { // its files need not exist
			s.EnvFiles = nil
		}
		s.Environment, err = resolveEnvironment(&s, model.Environment)
		if err != nil {
			return nil, err
		}
		model.Services[name] = s
	}
	p, err := newProject(model, o)
	if err != nil {
		return nil, err
	}
	p.Unset = slices.Sorted(slices.Values(unset))
	return p, nil
}

// defaultName stands for the name of the directory, which would make a run depend on where the project is checked out.
const defaultName = "project"

var requiredVariable = regexp.MustCompile(`\$\{(\w+):?\?[^{}]*\}`)

// load calls onUnset for each variable that is not set. empty says that it has no default.
func (o Options) load(onUnset func(name string, empty bool)) (_ *types.Project, err error) {
	defer func() {
		if cause := recover(); cause != nil { // compose-go merges files before it checks their types
			err = fmt.Errorf("a value has the wrong type (%v); check the file with docker compose config", cause)
		}
	}()
	details := types.ConfigDetails{Environment: types.Mapping(o.Env).Clone()}
	details.WorkingDir, err = filepath.Abs(filepath.Dir(o.Files[0].Name))
	if err != nil {
		return nil, err
	}
	for _, f := range o.Files {
		text, err := yaml.Marshal(withoutExtension(f.Content))
		if err != nil {
			return nil, err
		}
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: f.Name, Content: text})
	}
	return loader.LoadWithContext(context.Background(), details, func(l *loader.Options) {
		name := o.Env[consts.ComposeProjectName]
		l.SetProjectName(cmp.Or(name, defaultName), name != "")
		l.Profiles = append(strings.Fields(strings.ReplaceAll(o.Env[consts.ComposeProfiles], ",", " ")), o.Profiles...)
		l.ResourceLoaders = append(l.ResourceLoaders, endlessFiles(details.WorkingDir))
		l.SkipResolveEnvironment, l.SkipResolveLabels = true, true
		l.SkipValidation, l.SkipConsistencyCheck = o.lenient, o.lenient
		l.Interpolate.Substitute = func(text string, lookup template.Mapping) (string, error) {
			for name := range template.ExtractVariables(map[string]any{"": text}, template.DefaultPattern) {
				if _, set := lookup(name); !set {
					onUnset(name, strings.Contains(text, "${"+name+"}") || strings.Contains(text, "$"+name))
				}
			}
			if !o.lenient {
				return template.Substitute(text, lookup)
			}
			result, err := template.Substitute(requiredVariable.ReplaceAllString(text, "$${$1}"), lookup)
			if strings.HasPrefix(text, "$") && strings.HasPrefix(result, ":/") { // a volume whose source is not set
				result = "unset" + result
			}
			return result, err
		}
	})
}

// withoutExtension returns a copy without x-trial, in which $ and {{ have other meanings than for Compose.
func withoutExtension(n *yaml.Node) *yaml.Node {
	c := &yaml.Node{Kind: n.Kind, Style: n.Style &^ yaml.FlowStyle, Tag: n.Tag, Value: n.Value, Anchor: n.Anchor, Alias: n.Alias}
	if block := yaml.FoldedStyle | yaml.LiteralStyle; c.Style&block != 0 { // the encoder would add line breaks to indented lines
		c.Style = c.Style&^block | yaml.DoubleQuotedStyle
	}
	for i := 0; i < len(n.Content); i++ {
		if n.Kind == yaml.MappingNode && i%2 == 0 && n.Content[i].Value == Extension {
			i++
			continue
		}
		c.Content = append(c.Content, withoutExtension(n.Content[i]))
	}
	return c
}
