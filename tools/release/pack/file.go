package pack

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
)

// File is a file of a package, or a package itself.
type File struct {
	Path string // with slashes
	Data []byte
	Exec bool
}

func text(name, content string) File { return File{Path: name, Data: []byte(content)} }

// below returns the files with their paths in a directory.
func below(dir string, files ...File) []File {
	files = slices.Clone(files)
	for i := range files {
		files[i].Path = path.Join(dir, files[i].Path)
	}
	return files
}

// read returns the files in a directory that match the patterns. Each pattern must match. Scripts are executable, whatever
// the file system says.
func read(source fs.FS, dir string, patterns ...string) ([]File, error) {
	var files []File
	for _, pattern := range patterns {
		pattern = path.Join(dir, pattern)
		names, _ := fs.Glob(source, pattern) // a wrong pattern matches nothing
		if len(names) == 0 {
			return nil, &fs.PathError{Op: "pack", Path: pattern, Err: fs.ErrNotExist}
		}
		for _, name := range names {
			data, err := fs.ReadFile(source, name)
			if err != nil {
				return nil, err
			}
			files = append(files, File{name[len(dir)+1:], data, bytes.HasPrefix(data, []byte("#!"))})
		}
	}
	return files, nil
}

func save(dir string, files ...File) error {
	for _, f := range files {
		name := filepath.Join(dir, filepath.FromSlash(f.Path))
		err := os.MkdirAll(filepath.Dir(name), 0o777)
		if err == nil {
			err = os.WriteFile(name, f.Data, os.FileMode(f.mode()))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
