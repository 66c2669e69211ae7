package gobuild

import (
	"context"
	"encoding/json"
	"path"
	"path/filepath"
	"strings"
)

// Sources are what a program is built from, beside the standard library.
type Sources struct {
	// Files has paths, by import path and name. It has the main modules, and the modules in folders that replace or vendor one.
	Files map[string]string
	// Modules has the version and the language of each module, by its path.
	Modules map[string]string
	// Settings are those of the go command that change a program.
	Settings string
}

// sourceFields are the fields of go list with the files that a build reads.
var sourceFields = strings.Fields("GoFiles CgoFiles CFiles CXXFiles MFiles HFiles FFiles SFiles SwigFiles SwigCXXFiles SysoFiles EmbedFiles")

type module struct {
	Path, Version, Dir, GoVersion string
	Replace                       *module
}

// Sources asks the go command for the sources of the package.
func (p Package) Sources(ctx context.Context) (Sources, error) {
	settings, err := p.Settings(ctx, "GOFLAGS", "GOEXPERIMENT")
	if err != nil {
		return Sources{}, err
	}
	s := Sources{Files: map[string]string{}, Modules: map[string]string{}, Settings: settings}
	text, err := p.Run(ctx, "list", "-deps", "-json=ImportPath,Dir,Standard,Module,DefaultGODEBUG,"+strings.Join(sourceFields, ","))
	for d := json.NewDecoder(strings.NewReader(text)); err == nil && d.More(); {
		var listed json.RawMessage
		err = d.Decode(&listed)
		if err == nil {
			err = s.add(listed)
		}
	}
	return s, err
}

func (s *Sources) add(listed []byte) error {
	var p struct {
		ImportPath, Dir, DefaultGODEBUG string
		Standard                        bool
		Module                          *module
	}
	err := json.Unmarshal(listed, &p)
	if err != nil || p.Standard {
		return err
	}
	s.Settings += p.DefaultGODEBUG
	if m := p.Module; m != nil {
		s.Modules[m.Path] = m.GoVersion
		if m.Replace != nil {
			m = m.Replace
		}
		if m.Version != "" && m.Dir != "" { // it is in the module cache, where it does not change
			s.Modules[p.Module.Path] = m.Path + "@" + m.Version
			return nil
		}
	}
	var fields map[string]any
	err = json.Unmarshal(listed, &fields)
	for _, field := range sourceFields {
		names, _ := fields[field].([]any)
		for _, x := range names {
			name, _ := x.(string)
			s.Files[path.Join(p.ImportPath, name)] = filepath.Join(p.Dir, name)
		}
	}
	return err
}
