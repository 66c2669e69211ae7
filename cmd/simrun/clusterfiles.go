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
	"trial/sim/sizing"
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
		if f.statedELR {
			c.SetELR(f.elr)
		}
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

// readAll reads the files, folders and standard input that a flag names.
func readAll(stdin io.Reader, flag string, names []string) (files []strimzi.File, err error) {
	size := 0
	for _, name := range names {
		paths, err := filesOf(name)
		if err != nil {
			return nil, usagef("%s: %w", flag, err)
		}
		for _, path := range paths {
			data, err := readInput(stdin, path, "all Strimzi files together", strimzi.MaxBytes)
			if err != nil {
				return nil, usagef("%s: %w", flag, err)
			}
			files = append(files, strimzi.File{Name: inputName(path), Data: data})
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

// parseRates reads the values of --write: a rate, or topic=rate.
func parseRates(words []string, clusters []*strimzi.Cluster) (rates []strimzi.WriteRate, err error) {
	for _, word := range words {
		topic, rate, named := strings.Cut(word, "=")
		if !named {
			topic, rate = "", word
		}
		known := slices.ContainsFunc(clusters, func(c *strimzi.Cluster) bool {
			return slices.ContainsFunc(c.Topics, func(t plan.Topic) bool { return t.Name == topic })
		})
		if named && !known {
			return nil, usagef("--write %q: the files have no such topic; add it with --topics, or give a rate without a topic", word)
		}
		r := strimzi.WriteRate{Topic: topic}
		if r.BytesPerSecond, err = sizing.ParseRate(rate, 0); err != nil {
			return nil, usagef("--write: %w", err)
		}
		rates = append(rates, r)
	}
	return rates, nil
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
