package main

import (
	"context"
	"io"
	"os"
	"runtime/debug"
	"slices"

	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/hunt"
	"trial/sim/cluster/scenario"
	"trial/sim/service/digest"
	"trial/try/command"
)

// shardFlags divide a hunt among machines.
type shardFlags struct {
	shard    string
	index    int
	manifest bool
	job      hunt.Job
	// digest has what all shards of the hunt must have in common. It is nil without --shard.
	digest *digest.Digest
}

func (s *shardFlags) register(f *pflag.FlagSet) {
	f.StringVar(&s.shard, "shard", "", "run one `shard` of a distributed hunt, as in 3/200, counted from 0; each shard uses different seeds")
	f.BoolVar(&s.manifest, "manifest", false, "print a Kubernetes Job that runs this hunt in --completions shards, instead of running it")
	f.IntVar(&s.job.Completions, "completions", 10, "with --manifest: number of shards; each uses one core, or as many as --jobs")
	f.IntVar(&s.job.Parallelism, "parallelism", 0, "with --manifest: shards that run at the same time (default: all)")
	f.StringVar(&s.job.Image, "image", "simrun:latest", "with --manifest: container `image` that contains simrun")
	f.StringVar(&s.job.PullSecret, "pull-secret", "", "with --manifest: `name` of the Secret with the credentials for --image and for the images of services")
	f.StringVar(&s.job.Claim, "claim", "simrun-corpus", "with --manifest and --corpus: PersistentVolumeClaim for the corpus")
}

// onlyInManifest are flags that change nothing but the manifest.
var onlyInManifest = []string{"completions", "parallelism", "image", "pull-secret", "claim"}

// parse reads --shard, and rejects flags that would have no effect.
func (s *shardFlags) parse(f *pflag.FlagSet) (err error) {
	for _, name := range onlyInManifest {
		if f.Changed(name) && !s.manifest {
			return usagef("--%s needs --manifest, which prints a Kubernetes Job and runs nothing", name)
		}
	}
	switch {
	case s.manifest && s.shard != "":
		return usagef("--shard and --manifest: give one of them; the Job gives each pod its --shard")
	case f.Changed("claim") && !f.Changed("corpus"):
		return usagef("--claim needs --corpus: without it the shards store nothing")
	}
	if s.shard == "" {
		return nil
	}
	s.index, err = hunt.ParseShard(s.shard)
	s.digest = digestOf(f)
	return err
}

// notCompared are the flags that may differ between the shards of a hunt. For --try, the content of its file counts.
var notCompared = []string{"shard", "for", "jobs", "json", "corpus", "unreached", "try"}

func digestOf(flags *pflag.FlagSet) *digest.Digest {
	info, _ := debug.ReadBuildInfo()
	d := &digest.Digest{Given: map[string]digest.Sum{digest.VersionOfTrial: digest.SumOf(versionOf(info).Version)}}
	flags.Visit(func(f *pflag.Flag) {
		if value := f.Value.String(); value != f.DefValue && !slices.Contains(notCompared, f.Name) {
			d.Given["--"+f.Name] = digest.SumOf(value)
		}
	})
	return d
}

// notInManifest are flags that a container does not get.
var notInManifest = []string{"manifest", "completions", "parallelism", "image", "pull-secret", "claim", "json", "corpus", "shard"}

// printManifest prints the Job for a hunt with these flags.
func (h *huntCommand) printManifest(ctx context.Context, w io.Writer, flags *pflag.FlagSet) error {
	job := h.shards.job
	job.Args, job.Keep = given(flags, notInManifest), h.corpus != ""
	if flags.Changed("jobs") {
		job.Jobs = h.jobs
	}
	if _, err := os.Stat(h.service); err == nil { // else the file is only in the image
		trial, err := command.ReadFile(h.service)
		if err == nil {
			job.Images, err = trial.PinImages(ctx)
		}
		if err != nil {
			return err
		}
	}
	return job.Write(w)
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
