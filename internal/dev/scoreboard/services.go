package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

const script = "try.sh"

type service struct{ name, folder string }

// checksum covers the files that are directly in the folder.
func (s service) checksum() string {
	sum := sha256.New()
	entries, _ := os.ReadDir(s.folder) // the trial reports what it cannot read
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(s.folder, entry.Name()))
		if err == nil {
			fmt.Fprintf(sum, "%q %q", entry.Name(), data)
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
		found, err := foldersWithScript(root)
		if err != nil {
			return nil, err
		}
		for _, folder := range found {
			name := filepath.Base(folder)
			switch other := folderOf[name]; other {
			case "":
				folderOf[name] = folder
				services = append(services, service{name, folder})
			case folder:
			default:
				return nil, fmt.Errorf("%q and %q have the same name; rename one, or make two boards", other, folder)
			}
		}
	}
	return services, nil
}

func foldersWithScript(root string) ([]string, error) {
	absolute, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(absolute)
	if err != nil || !info.IsDir() {
		return nil, fmt.Errorf("%q is no folder; flags go before the folders, and those of simrun try after --", root)
	}
	var found []string
	err = fs.WalkDir(os.DirFS(absolute), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == script {
			found = append(found, filepath.Join(absolute, filepath.Dir(path)))
		}
		return err
	})
	if err == nil && len(found) == 0 {
		err = fmt.Errorf("%q has no service: a service is a folder with %s", root, script)
	}
	return found, err
}
