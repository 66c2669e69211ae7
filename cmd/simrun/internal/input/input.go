package input

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"trial/internal/textfile"
	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// read reads a file of at most limit bytes, or standard input for the name "-". what names the kind
// of file for the error.
func read(stdin io.Reader, name, what string, limit int) ([]byte, error) {
	if name != "-" {
		return textfile.Read(name, what, limit)
	}
	data, err := textfile.ReadAll(stdin, what, limit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", Name(name), err)
	}
	return data, nil
}

// Plan reads a plan or a schedule of faults.
func Plan(stdin io.Reader, name string) (string, error) {
	text, err := read(stdin, name, "a plan", plan.MaxBytes)
	return string(text), err
}

// Name returns the name of a file for messages.
func Name(name string) string {
	if name == "-" {
		return "standard input"
	}
	return name
}

// Strimzi reads the files, folders and standard input that a flag names.
func Strimzi(stdin io.Reader, flag string, names []string) (files []strimzi.File, err error) {
	size := 0
	for _, name := range names {
		paths, err := filesOf(name)
		if err != nil {
			return nil, Errorf("%s: %w", flag, err)
		}
		for _, path := range paths {
			data, err := read(stdin, path, "all Strimzi files together", strimzi.MaxBytes)
			if err != nil {
				return nil, Errorf("%s: %w", flag, err)
			}
			files = append(files, strimzi.File{Name: Name(path), Data: data})
			if size += len(data); size > strimzi.MaxBytes {
				return files, nil // LoadAll reports it
			}
		}
	}
	return files, nil
}

// filesOf returns the files of a folder that kubectl apply would read, sorted by name. Any other
// name is a file itself.
func filesOf(name string) (paths []string, err error) {
	if info, err := os.Stat(name); name == "-" || err != nil || !info.IsDir() {
		return []string{name}, nil
	}
	entries, err := os.ReadDir(name)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		hidden := strings.HasPrefix(e.Name(), "._") || strings.HasPrefix(e.Name(), ".#") // attributes of macOS, locks of Emacs
		if !e.IsDir() && !hidden && slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(e.Name()))) {
			paths = append(paths, filepath.Join(name, e.Name()))
		}
	}
	if paths == nil {
		return nil, fmt.Errorf("%s: no file there ends with .yaml, .yml or .json", name)
	}
	return paths, nil
}

// maxSecret is the size limit of a file with a secret.
const maxSecret = 64 << 10

// Secret returns the content of the file of a flag, or without a file that of a variable. It removes the white
// space around it.
func Secret(flag, file, variable string) (string, error) {
	if file == "" {
		return strings.TrimSpace(os.Getenv(variable)), nil
	}
	f, err := textfile.Open(file)
	if err != nil {
		return "", Errorf("%s: %w", flag, err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxSecret+1))
	if err != nil {
		return "", Errorf("%s %s: %w", flag, file, err)
	}
	secret := strings.TrimSpace(textfile.Text(string(data)))
	if secret == "" || len(data) > maxSecret {
		return "", Errorf("%s %s must have 1 to %d bytes, such as the output of: openssl rand -hex 32", flag, file, maxSecret)
	}
	return secret, nil
}

// PlanName returns a file name for a plan, without characters that a file system or a shell does not accept. So a
// name from another machine stays in its directory.
func PlanName(name string) string {
	name = strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>| `, r) || r < ' ' {
			return '-'
		}
		return r
	}, name)
	return name[:min(len(name), 200)] + ".plan"
}
