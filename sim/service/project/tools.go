package project

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	"mvdan.cc/sh/v3/interp"

	"trial/host/serve"
	"trial/internal/data/xslices"
)

// waiting are the programs with which scripts wait for a broker, or for ever.
var waiting = strings.Fields("sleep cub nc wait-for-it wait-for kafka-broker-api-versions kafka-cluster date chmod touch")

const failed = interp.ExitStatus(1)

// tool does what a program would do beside a cluster that is ready. It returns errNotFollowed for an unknown one.
func (x *script) tool(h interp.HandlerContext, name string, args []string) error {
	line := strings.Join(append([]string{name}, args...), " ")
	addsUsers := x.noteUsers(args)
	switch {
	case name == "kafka-configs" && addsUsers:
		return nil
	case name == "kafka-acls":
		x.mu.Lock()
		defer x.mu.Unlock()
		x.setsACLs = true
		return nil
	case slices.Contains(waiting, name), line == "tail -f /dev/null", strings.HasPrefix(line, "rpk cluster info"):
		return nil
	case name == "kafka-topics":
		return x.topics(h, args)
	case strings.HasPrefix(line, "rpk topic "):
		return x.topics(h, append([]string{"--" + args[1]}, args[2:]...))
	case name == "grep" && h.Stdin != nil:
		return grep(h, args)
	case name == "seq":
		return seq(h, args)
	case name == "cat" && len(args) == 1:
		if text, ok := x.read(args[0]); ok {
			fmt.Fprint(h.Stdout, text)
			return nil
		}
	}
	return errNotFollowed
}

func newFlags() *pflag.FlagSet {
	f := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.SetOutput(io.Discard)
	return f
}

// topics is kafka-topics and rpk topic.
func (x *script) topics(h interp.HandlerContext, args []string) error {
	t, f := serve.Topic{Configs: map[string]string{}}, newFlags()
	create, list, describe := f.Bool("create", false, ""), f.Bool("list", false, ""), f.Bool("describe", false, "")
	names, configs := f.StringArray("topic", nil, ""), f.StringArrayP("config", "c", nil, "")
	f.IntVarP(&t.Partitions, "partitions", "p", 0, "")
	f.IntVar(&t.Replicas, "replication-factor", 0, "")
	f.IntVarP(&t.Replicas, "replicas", "r", 0, "")
	f.Bool("if-not-exists", false, "")
	f.StringP("brokers", "X", "", "")
	for _, name := range []string{"bootstrap-server", "zookeeper", "command-config"} {
		f.String(name, "", "")
	}
	err := f.Parse(args)
	if err != nil || !*create && !*list && !*describe || t.Partitions < 0 || t.Replicas < 0 {
		return errNotFollowed
	}
	for _, c := range *configs {
		key, value, _ := strings.Cut(c, "=")
		t.Configs[key] = value
	}
	if len(*names) == 0 {
		*names = f.Args()
	}
	if *create {
		x.create(t, *names)
		return nil
	}
	existing := x.existing()
	if *describe && len(*names) > 0 && !slices.Contains(existing, (*names)[0]) {
		return failed
	}
	fmt.Fprintln(h.Stdout, strings.Join(existing, "\n"))
	return nil
}

func (x *script) create(like serve.Topic, names []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, like.Name = range names {
		x.cluster.addTopics(like)
	}
}

func (x *script) existing() []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return xslices.Map(x.cluster.Topics, func(t serve.Topic) string { return t.Name })
}

// grep is enough to look for a topic in a list.
func grep(h interp.HandlerContext, args []string) error {
	f := newFlags()
	quiet, whole, word := f.BoolP("quiet", "q", false, ""), f.BoolP("line-regexp", "x", false, ""), f.BoolP("word-regexp", "w", false, "")
	fixed := f.BoolP("fixed-strings", "F", false, "")
	err := f.Parse(args)
	if err != nil || f.NArg() != 1 {
		return errNotFollowed
	}
	pattern := f.Arg(0)
	if *fixed {
		pattern = regexp.QuoteMeta(pattern)
	}
	if *whole {
		pattern = "^" + pattern + "$"
	} else if *word {
		pattern = `\b` + pattern + `\b`
	}
	re, err := regexp.Compile(pattern)
	if err != nil {
		return errNotFollowed
	}
	text, _ := io.ReadAll(h.Stdin)
	lines := xslices.Filter(strings.Split(string(text), "\n"), re.MatchString)
	if len(lines) == 0 {
		return failed
	}
	if !*quiet {
		fmt.Fprintln(h.Stdout, strings.Join(lines, "\n"))
	}
	return nil
}

func seq(h interp.HandlerContext, args []string) error {
	bounds := []int64{1}
	for _, arg := range args {
		n, err := strconv.ParseInt(arg, 10, 16)
		if err != nil {
			return errNotFollowed
		}
		bounds = append(bounds, n)
	}
	if len(args) != 1 && len(args) != 2 {
		return errNotFollowed
	}
	for n := bounds[len(args)-1]; n <= bounds[len(args)]; n++ {
		fmt.Fprintln(h.Stdout, n)
	}
	return nil
}
