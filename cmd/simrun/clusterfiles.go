package main

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"trial/cmd/simrun/internal/planfile"
	"trial/internal/file/input"
	"trial/internal/text/amount"
	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// load reads the files and applies the options of the command line to each cluster in
// them.
func (f *clusterFlags) load(stdin io.Reader, flag string, names, set []string) ([]*strimzi.Cluster, error) {
	files, err := planfile.Strimzi(stdin, flag, names)
	if err != nil {
		return nil, err
	}
	all, err := f.readClusters(files)
	if err != nil {
		return nil, input.Wrong(err)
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
		if err := f.setEngine(c); err != nil {
			return nil, err
		}
	}
	return all, nil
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
		if r.BytesPerSecond, err = amount.ParseRate(rate, 0); err != nil {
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
	t := plan.Topic{Name: words[0], Partitions: int32(partitions), Replicas: int32(replicas)}
	if err := t.CheckPartitions(); err != nil {
		return t, usagef("--topics: %w", err)
	}
	return t, nil
}
