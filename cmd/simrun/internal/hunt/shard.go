package hunt

import (
	"cmp"
	_ "embed"
	"io"
	"strconv"
	"strings"
	"text/template"

	"trial/internal/file/input"
)

// seedsOfShard is the distance between the first seeds of two shards. No shard runs as many.
const seedsOfShard = 1 << 32

// maxShards is the largest number of completions for which Kubernetes can limit the retries of each index.
const maxShards = 100_000

// ParseShard returns the index of a shard that is written as in 3/200.
func ParseShard(text string) (int, error) {
	first, second, _ := strings.Cut(text, "/")
	index, err1 := strconv.Atoi(first)
	of, err2 := strconv.Atoi(second)
	if err1 != nil || err2 != nil || of > maxShards || index < 0 || index >= of {
		return 0, input.Errorf("--shard %q: write the shard index and the shard count, as in 0/20 to 19/20", text)
	}
	return index, nil
}

//go:embed manifest.yaml
var manifestText string

// manifest is a Job of Kubernetes with one index for each shard. Its values are JSON strings, which are also YAML.
var manifest = template.Must(template.New("manifest").Funcs(template.FuncMap{"quote": strconv.Quote}).Parse(manifestText))

// corpusPath is the directory of the corpus in the containers.
const corpusPath = "/corpus"

// Job is a hunt that Kubernetes runs in shards.
type Job struct {
	Completions  int      // number of shards
	Parallelism  int      // shards that run at the same time; 0 for all
	Image, Claim string   // names of the container image, and of the PersistentVolumeClaim for the corpus
	Args         []string // flags of simrun hunt, without --json, --shard and --corpus
	Jobs         int      // value of --jobs in Args, or 0
	Keep         bool     // the shards have a corpus
	Programs     bool     // they run another engine or services
	Images       string   // the value of TRIAL_IMAGES, or ""
	PullSecret   string   // name of the Secret with the credentials for registries, or ""
}

// Write prints the manifest of the Job.
func (j Job) Write(w io.Writer) error {
	if j.Completions < 1 || j.Completions > maxShards {
		return input.Errorf("--completions %d: must be 1 to %d", j.Completions, maxShards)
	}
	if j.Parallelism < 0 {
		return input.Errorf("--parallelism %d: at least one shard must run", j.Parallelism)
	}
	v := struct {
		Job
		Corpus             string
		RequestMi, LimitMi int // memory of a part
	}{Job: j, RequestMi: 512 * max(2, j.Jobs), LimitMi: 1024 * max(2, j.Jobs)}
	if j.Programs { // a run has several JVMs
		v.RequestMi, v.LimitMi = 4096*max(1, j.Jobs), 8192*max(1, j.Jobs)
	}
	v.Parallelism = cmp.Or(j.Parallelism, j.Completions)
	v.Args = []string{"hunt", "--json", "--shard=$(JOB_COMPLETION_INDEX)/" + strconv.Itoa(j.Completions)}
	for _, f := range j.Args {
		// Kubernetes replaces $(NAME) in arguments; $$ stands for one $.
		v.Args = append(v.Args, strings.ReplaceAll(f, "$", "$$"))
	}
	if j.Jobs == 0 {
		v.Jobs, v.Args = 1, append(v.Args, "--jobs=1")
	}
	if j.Keep {
		v.Corpus, v.Args = corpusPath, append(v.Args, "--corpus="+corpusPath)
	}
	return manifest.Execute(w, v)
}
