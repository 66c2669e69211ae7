package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/lessons/stories"
	"trial/sim/report/timeline"
	"trial/sim/service/enginefile"
)

// storyCommand runs a story.
type storyCommand struct {
	seed, html, engine string
	set                []string
	plan               bool
}

func newStory() *cobra.Command {
	s := &storyCommand{}
	cmd := &cobra.Command{
		Use:   "story [NAME]",
		Short: "Answer a question about Kafka with a short run",
		Long: `story answers a question about Kafka by running a small cluster and describing
what happened. Without a name it lists the stories. Clients use Kafka's defaults
unless the story says otherwise.

--set changes a setting, and may change the answer. If the run no longer
supports the story's explanation, story only reports what happened, or rejects
the setting.

The ZooKeeper stories run Apache Kafka itself. They need Linux with ptrace, a
JDK, and Maven for the first download. zookeeper-consumer runs Kafka 1.1.1,
which needs JDK 8.`,
		Example: "  simrun story\n  simrun story acks\n  simrun story acks --set acks=1\n  simrun story acks --html acks.html",
		Args:    cobra.MaximumNArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return storyNames(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			out := cli.NewScreen(cmd.OutOrStdout())
			if len(args) == 0 {
				listStories(out)
				return nil
			}
			story := stories.Find(args[0])
			if story == nil {
				return usagef("there is no story %q%s; choose from %s", args[0], cli.DidYouMean(args[0], storyNames()), strings.Join(storyNames(), ", "))
			}
			return s.run(cmd, out, story)
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.seed, "seed", fmt.Sprint(stories.DefaultSeed), "`seed` of the run; another seed gives different latencies")
	f.StringArrayVar(&s.set, "set", nil, "Kafka client, topic or broker config as `config=value`; repeatable")
	f.StringVar(&s.html, "html", "", "write the timeline of the run to `FILE`, a page for a browser")
	f.StringVar(&s.engine, "engine", "", "run a story about ZooKeeper on `ENGINE`: kafka:VERSION or a folder with Apache Kafka (default: by the story)")
	f.BoolVar(&s.plan, "plan", false, "print the plan of the run instead, for simrun replay")
	return cmd
}

func storyNames() []string {
	return xslices.Map(append(stories.All(), stories.OnZooKeeper()...), func(s *stories.Story) string { return s.Name })
}

func listStories(out *cli.Screen) {
	column := 0
	for _, name := range storyNames() {
		column = max(column, len(name)+2)
	}
	for _, s := range stories.All() {
		out.Say(column, fmt.Sprintf("%-*s%s", column, s.Name, s.Title))
	}
	out.Say(0, "\nOn Apache Kafka itself, with Maven and a JDK:")
	for _, s := range stories.OnZooKeeper() {
		out.Say(column, fmt.Sprintf("%-*s%s", column, s.Name, s.Title))
	}
	out.Say(0, "\nTo read one: "+cli.Command("simrun story ")+stories.All()[0].Name)
}

func (s *storyCommand) run(cmd *cobra.Command, out *cli.Screen, story *stories.Story) error {
	seed, err := plan.ParseSeed(s.seed)
	if err != nil {
		return usagef("--seed: %w", err)
	}
	set, err := parseSet(s.set)
	if err != nil {
		return err
	}
	if story, err = s.onEngine(story); err != nil {
		return err
	}
	p, err := story.PlanWith(seed, set)
	if err != nil {
		return usagef("--set: %w", err)
	}
	if s.plan {
		if len(set) == 0 && !cmd.Flags().Changed("seed") {
			out.Plan(story.Text())
		} else {
			out.Plan(p.String())
		}
		return nil
	}
	if p.Engine != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "running %d nodes of %s, which can take a minute or two\n", p.Brokers, p.Engine.Name)
	}
	if s.html == "" {
		return s.tell(out, story.Run(p), set)
	}
	if err := checkPage(s.html, ""); err != nil {
		return err
	}
	r := story.Run(p)
	if err := s.tell(out, r, set); err != nil {
		return err
	}
	d := timeline.Of(r.Recording)
	d.Run.Title, d.Run.Replay = story.Title, s.line(story, set)
	out.Say(0, "\ntimeline: "+s.html)
	return atomicfile.SaveFrom(s.html, func(w io.Writer) error { return timeline.Write(w, d) })
}

// onEngine loads the engine of a story that needs one.
func (s *storyCommand) onEngine(story *stories.Story) (*stories.Story, error) {
	switch {
	case story.Engine == "" && brokers.IsOther(s.engine):
		return nil, usagef("--engine: only the stories about ZooKeeper run on another engine; --plan prints a plan for simrun replay --engine")
	case s.engine == "" && s.plan || story.Engine == "":
		return story, nil
	}
	e, err := enginefile.Load(withZooKeeper(cmp.Or(s.engine, story.Engine)), os.Stderr)
	if err != nil {
		return nil, usagef("the story %s runs Apache Kafka with ZooKeeper: %w", story.Name, err)
	}
	if story, err = story.On(e); err != nil {
		return nil, usagef("--engine: %w", err)
	}
	return story, nil
}

// tell prints the result of a story and the suggested next commands. It returns an error if the engine could not run.
func (s *storyCommand) tell(out *cli.Screen, r *stories.Run, set []plan.Setting) error {
	result := &r.Recording.Result
	if r.Plan.Engine != nil && result.Verdict == run.Stuck {
		show(out, 0, logLines(result))
		return usagef("the story cannot run on %s: %s", r.Plan.Engine.Name, result.Sentence())
	}
	printStory(out, r, set)
	if e := r.Plan.Engine; e != nil {
		out.Say(0, "\nengine: "+e.Name)
		if result.Failed() {
			show(out, 0, logLines(result))
		}
	} else if len(set) == 0 {
		out.Say(0, "")
	}
	if len(set) > 0 {
		return nil
	}
	for _, setting := range r.Story.Settings {
		out.Command(0, "try", cli.Command("simrun story ")+r.Story.Name+namedEngineFlag(s.engine)+" --set "+scenario.ShellWord(setting))
	}
	if r.Plan.Engine == nil {
		out.Command(0, "play", cli.Command("simrun play ")+r.Story.Name)
	}
	return nil
}

// line returns the command that runs the story again.
func (s *storyCommand) line(story *stories.Story, set []plan.Setting) string {
	line := cli.Command("simrun story ") + story.Name + namedEngineFlag(s.engine)
	if s.seed != fmt.Sprint(stories.DefaultSeed) {
		line += " --seed " + s.seed
	}
	for _, kv := range set {
		line += " --set " + scenario.ShellWord(kv.Key+"="+kv.Value)
	}
	return line
}

// printStory prints the question, what happened, and the answer.
func printStory(out *cli.Screen, r *stories.Run, set []plan.Setting) {
	out.Say(0, out.Paint(cli.Bold, r.Story.Question))
	for _, kv := range set {
		own := ""
		if stories.PerClient(kv.Key) {
			own = "-NAME, with the name of each client"
		}
		out.Say(2, "Changed: "+kv.Key+"="+kv.Value+own)
	}
	out.Say(0, "")
	captions := r.Captions()
	column := len(captions[len(captions)-1].At.String())
	for _, c := range captions {
		out.Say(column+4, fmt.Sprintf("%*s  %s", column+2, c.At, c.Text))
	}
	out.Say(0, "")
	if len(r.Answer.Table) > 0 {
		out.Table(r.Answer.Table)
		out.Say(0, "")
	}
	for _, text := range r.Answer.Sentences() {
		out.Say(2, "- "+text)
	}
}
