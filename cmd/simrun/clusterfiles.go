package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// load reads the files and applies the options of the command line to each cluster in
// them.
func (f *clusterFlags) load(stdin io.Reader, flag string, names, set []string) ([]*strimzi.Cluster, error) {
	files, err := readAll(stdin, flag, names)
	if err != nil {
		return nil, err
	}
	all, err := strimzi.LoadAll(files...)
	if err != nil {
		return nil, usageError{err}
	}
	settings, err := parseSet(set)
	if err != nil {
		return nil, err
	}
	for _, c := range all {
		for _, s := range settings {
			c.Set(s.Key, s.Value)
		}
		for _, s := range f.topics {
			t, err := parseTopic(s)
			if err != nil {
				return nil, err
			}
			c.Topics = append(c.Topics, t)
		}
	}
	return all, nil
}

// readAll reads the files and folders that a flag names.
func readAll(stdin io.Reader, flag string, names []string) (files []strimzi.File, err error) {
	for _, name := range names {
		list, err := readFiles(stdin, name)
		if err != nil {
			return nil, usagef("%s: %w", flag, err)
		}
		files = append(files, list...)
	}
	return files, nil
}

// readFiles reads a file, standard input, or a folder. Of a folder it reads the files
// that kubectl apply would read, sorted by name.
func readFiles(stdin io.Reader, name string) ([]strimzi.File, error) {
	if name == "-" {
		data, err := io.ReadAll(stdin)
		return []strimzi.File{{Name: "standard input", Data: data}}, err
	}
	if info, err := os.Stat(name); err != nil || !info.IsDir() {
		data, err := os.ReadFile(name)
		return []strimzi.File{{Name: name, Data: data}}, err
	}
	entries, err := os.ReadDir(name)
	if err != nil {
		return nil, err
	}
	var out []strimzi.File
	for _, e := range entries {
		if e.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(e.Name()))) {
			continue
		}
		path := filepath.Join(name, e.Name())
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		out = append(out, strimzi.File{Name: path, Data: data})
	}
	if out == nil {
		return nil, fmt.Errorf("%s: no file there ends with .yaml, .yml or .json", name)
	}
	return out, nil
}

// parseTopic reads name:partitions:replicas.
func parseTopic(s string) (plan.Topic, error) {
	words := strings.Split(s, ":")
	if len(words) != 3 {
		return plan.Topic{}, usagef("--topics %q: write name:partitions:replicas, as in orders:12:3", s)
	}
	partitions, err1 := strconv.ParseInt(words[1], 10, 32)
	replicas, err2 := strconv.ParseInt(words[2], 10, 32)
	if err1 != nil || err2 != nil {
		return plan.Topic{}, usagef("--topics %q: partitions and replicas are whole numbers, as in orders:12:3", s)
	}
	return plan.Topic{Name: words[0], Partitions: int32(partitions), Replicas: int32(replicas)}, nil
}
