package main

import (
	_ "embed"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/spf13/pflag"

	"trial/sim/cluster/scenario"
)

//go:embed hunt_manifest.yaml
var manifestText string

// manifest is a Job of Kubernetes with one index for each shard. Its values are JSON strings, which are also YAML.
var manifest = template.Must(template.New("manifest").Funcs(template.FuncMap{"quote": strconv.Quote}).Parse(manifestText))

type manifestValues struct {
	Completions, Parallelism int
	Image, Corpus, Claim     string
	Args                     []string
	Jobs                     int
	RequestMi, LimitMi       int // memory of a part
}

// notInManifest are flags that a container does not get.
var notInManifest = []string{"manifest", "completions", "parallelism", "image", "claim", "json", "corpus", "shard"}

// corpusPath is the directory of the corpus in the containers.
const corpusPath = "/corpus"

// printManifest prints the Job for a hunt with these flags.
func (h *huntCommand) printManifest(w io.Writer, flags *pflag.FlagSet) error {
	s := &h.shards
	if s.completions < 1 || s.completions > maxShards {
		return usagef("--completions %d: must be 1 to %d", s.completions, maxShards)
	}
	if s.parallelism < 0 {
		return usagef("--parallelism %d: at least one part must run", s.parallelism)
	}
	v := manifestValues{Completions: s.completions, Parallelism: s.parallelism, Image: s.image, Claim: s.claim, Jobs: 1}
	if v.Parallelism == 0 {
		v.Parallelism = s.completions
	}
	v.Args = []string{"hunt", "--json", "--shard=$(JOB_COMPLETION_INDEX)/" + strconv.Itoa(s.completions)}
	for _, f := range given(flags, notInManifest) {
		// Kubernetes replaces $(NAME) in arguments; $$ stands for one $.
		v.Args = append(v.Args, strings.ReplaceAll(f, "$", "$$"))
	}
	if flags.Changed("jobs") {
		v.Jobs = h.jobs
	} else {
		v.Args = append(v.Args, "--jobs=1")
	}
	v.LimitMi = 1024 * max(2, v.Jobs)
	v.RequestMi = v.LimitMi / 2
	if h.corpus != "" {
		v.Corpus = corpusPath
		v.Args = append(v.Args, "--corpus="+corpusPath)
	}
	return manifest.Execute(w, v)
}

// given returns the flags of the command line, as arguments, without some of them.
func given(flags *pflag.FlagSet, without []string) (args []string) {
	flags.Visit(func(f *pflag.Flag) {
		if slices.Contains(without, f.Name) {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, x := range values {
			args = append(args, "--"+f.Name+"="+x)
		}
	})
	return args
}

// givenFlags returns the flags of the command line for a shell, each after a space.
func givenFlags(flags *pflag.FlagSet) string {
	line := ""
	for _, f := range given(flags, nil) {
		line += " " + scenario.ShellWord(f)
	}
	return line
}
