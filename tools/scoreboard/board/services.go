package board

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
)

const script = "try.sh"

type service struct {
	name, folder string
	bug          *bug // nil unless the service is a row of a table
}

// command returns the script with the arguments that select the service.
func (s service) command() []string {
	path := filepath.Join(s.folder, script)
	if s.bug == nil {
		return []string{path}
	}
	return []string{path, s.name}
}

// checksum hashes the files in the service's folder. For a fixed bug it hashes try.sh, its row of bugs.txt, its service
// and the version of its interpreter.
func (s service) checksum() string {
	sum := sha256.New()
	patterns := []string{"*"}
	if s.bug != nil {
		fmt.Fprintf(sum, "%q", s.bug.setup)
		patterns = []string{script, s.bug.source, s.bug.source + "/*", path.Join(path.Dir(s.bug.source), ".python-version")}
	}
	folder := os.DirFS(s.folder)
	for _, pattern := range patterns {
		names, _ := fs.Glob(folder, pattern) // the trial reports what it cannot read
		for _, name := range names {
			data, err := fs.ReadFile(folder, name)
			if err == nil {
				fmt.Fprintf(sum, "%q %q", name, data)
			}
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// findServices returns the services below the folders, each once.
func findServices(folders []string) ([]service, error) {
	if len(folders) == 0 {
		return nil, errors.New("name a folder of services, such as examples/mistakes")
	}
	var services []service
	folderOf := map[string]string{}
	for _, root := range folders {
		found, err := servicesBelow(root)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			switch other := folderOf[s.name]; other {
			case "":
				folderOf[s.name] = s.folder
				services = append(services, s)
			case s.folder:
			default:
				return nil, fmt.Errorf("%q and %q have the same name; rename one, or make two boards", other, s.folder)
			}
		}
	}
	return services, nil
}

func servicesBelow(root string) ([]service, error) {
	absolute, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(absolute)
	if err != nil || !info.IsDir() {
		return nil, fmt.Errorf("%q is no folder; flags go before the folders, and those of simrun try after --", root)
	}
	var found []service
	err = fs.WalkDir(os.DirFS(absolute), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != script {
			return err
		}
		own, err := servicesOf(filepath.Join(absolute, filepath.Dir(path)))
		found = append(found, own...)
		return err
	})
	if err == nil && len(found) == 0 {
		err = fmt.Errorf("%q has no service: a service is a folder with %s", root, script)
	}
	return found, err
}

// servicesOf returns the services that the script of a folder runs.
func servicesOf(folder string) ([]service, error) {
	text, err := os.ReadFile(filepath.Join(folder, bugTable))
	if errors.Is(err, fs.ErrNotExist) {
		return []service{{name: filepath.Base(folder), folder: folder}}, nil
	}
	if err != nil {
		return nil, err
	}
	return parseBugs(folder, string(text))
}

// matching returns the services whose name matches a regular expression.
func matching(services []service, pattern string) ([]service, error) {
	names, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("-run takes a regular expression: %w", err)
	}
	example := services[0].name
	services = slices.DeleteFunc(services, func(s service) bool { return !names.MatchString(s.name) })
	if len(services) == 0 {
		return nil, fmt.Errorf("-run %q matches no name of a service, such as %q", pattern, example)
	}
	return services, nil
}
