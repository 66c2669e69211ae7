package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/faults"
	"trial/host/serve"
)

// ctlCommand controls a cluster that simrun serve runs.
type ctlCommand struct{ at, tokenFile string }

// ctlRule is a rule as the control API has it.
type ctlRule struct {
	serve.RuleState
	Delay    string `json:"delay,omitempty"`
	Throttle string `json:"throttle,omitempty"`
}

// ctlTimeout is longer than a clean shutdown of a broker.
const ctlTimeout = 2 * time.Minute

func newCtl() *cobra.Command {
	c := &ctlCommand{}
	cmd := &cobra.Command{
		Use:   "ctl",
		Short: "Make requests fail and brokers stop in a running cluster",
		Long: `ctl controls a cluster that simrun serve --metrics runs. Requests of clients get
errors or late responses, and brokers fail as in a fault schedule:

  simrun serve --brokers 3 --topic orders:3:3 --metrics 127.0.0.1:9404
  simrun ctl fail Produce --error NOT_LEADER_OR_FOLLOWER --times 2
  simrun ctl delay Fetch --by 300ms
  simrun ctl kill leader of orders-0 for 5s
  simrun ctl run --seed 7 --for 1m`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && slices.Contains(faults.Actions(), faults.Action(args[0])) {
				return nil
			}
			return noArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return c.inject(strings.Join(args, " ")) // a fault of simulated clusters: the error says so
			}
			return usagef("ctl needs a command; known are %s", strings.Join(subcommands(cmd), ", "))
		},
	}
	cmd.PersistentFlags().StringVar(&c.at, "at", "127.0.0.1:9404", "`address` of --metrics of the cluster")
	cmd.PersistentFlags().StringVar(&c.tokenFile, "token-file", "", "`file` with the token, if the cluster has --ctl-token-file (default: $"+tokenVariable+")")
	cmd.AddCommand(c.rule("fail", "Give requests an error"), c.rule("delay", "Send responses later"), c.rule("throttle", "Add a throttle time to responses, as a quota does"))
	cmd.AddCommand(&cobra.Command{Use: "list", Short: "Show rules, faults and brokers", Args: noArgs, RunE: func(cmd *cobra.Command, _ []string) error { return c.list(cmd.OutOrStdout()) }})
	cmd.AddCommand(&cobra.Command{Use: "clear [RULE]...", Short: "Remove rules: all, or those with these numbers", RunE: func(_ *cobra.Command, args []string) error { return c.clear(args) }})
	cmd.AddCommand(c.runCommand(), c.scheduleCommand())
	for _, sub := range cmd.Commands() {
		refuseRepeatedFlags(sub)
	}
	cmd.AddCommand(&cobra.Command{Use: "heal", Short: "End all faults, and cancel those that have not begun", Args: noArgs, RunE: func(*cobra.Command, []string) error {
		return c.call(http.MethodDelete, "faults", nil, nil)
	}})
	for _, x := range [][2]string{
		{"kill BROKER [for 3s]", "End a broker as kill -9 does"},
		{"stop BROKER [for 3s]", "Shut a broker down cleanly"},
		{"start BROKER", "Start a broker that is down"},
		{"restart BROKER", "Start a broker, or stop and start it"},
		{"pause BROKER [for 3s]", "Suspend a broker; its connections stay open"},
		{"cut BROKER [for 3s]", "Separate a broker from the other brokers"},
		{"slow BROKER by 20ms [for 3s]", "Delay all responses of a broker"},
		{"resume BROKER", "End the faults of a broker"},
	} {
		cmd.AddCommand(&cobra.Command{Use: x[0], Short: x[1], Long: x[1] + ".\nBROKER is an id, \"leader of orders-0\", \"follower of orders-0\" or \"controller\".", RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usagef("%s needs a broker, as in: simrun ctl %s 2", cmd.CommandPath(), cmd.Name())
			}
			return c.inject(cmd.Name() + " " + strings.Join(args, " "))
		}})
	}
	return cmd
}

// rule returns a command that adds a rule.
func (c *ctlCommand) rule(name, short string) *cobra.Command {
	var r ctlRule
	var by string
	var once bool
	cmd := &cobra.Command{Use: name + " API", Short: short, Args: oneArg("the API, as in Produce")}
	f := cmd.Flags()
	f.StringVar(&r.Topic, "topic", "", "only requests or parts of requests for this topic")
	f.Int32SliceVar(&r.Partitions, "partition", nil, "only these partitions")
	f.StringVar(&r.Client, "client", "", "only requests with this client id")
	f.StringVar(&r.Group, "group", "", "only requests for this group")
	f.Int32SliceVar(&r.Brokers, "broker", nil, "only requests to these brokers")
	f.IntVar(&r.Times, "times", 0, "number of requests (default: all)")
	f.BoolVar(&once, "once", false, "the same as --times 1")
	f.Float64Var(&r.Probability, "probability", 0, "probability from 0 to 1 for each request (default: always)")
	f.Uint64Var(&r.Seed, "seed", 0, "seed for --probability (default: a random one)")
	needs := "by"
	if name == "fail" {
		needs = "error"
		f.StringVar(&r.Error, "error", "", "Kafka's name of the `error`, as in NOT_LEADER_OR_FOLLOWER")
	} else {
		f.StringVar(&by, "by", "", "`duration`, as in 300ms")
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !f.Changed(needs) {
			return usagef("%s needs --%s", cmd.CommandPath(), needs)
		}
		for _, name := range []string{"topic", "client", "group"} { // an unset variable of a script would match all requests
			if f.Changed(name) && f.Lookup(name).Value.String() == "" {
				return usagef("--%s is empty; without this flag the rule matches every %[1]s", name)
			}
		}
		if err := checkTurns(f, &r.Rule, once); err != nil {
			return err
		}
		if r.API = args[0]; name == "throttle" {
			r.Throttle = by
		} else {
			r.Delay = by
		}
		var state ctlRule
		if err := c.call(http.MethodPost, "rules", r, &state); err != nil {
			return err
		}
		if state.Warning != "" {
			fmt.Fprintf(cmd.ErrOrStderr(), "simrun: warning: %s\n", state.Warning)
		}
		fmt.Fprintln(cmd.OutOrStdout(), state)
		return nil
	}
	return cmd
}

// checkTurns checks the options that choose among the matching requests. In a rule 0 means that there is no value.
func checkTurns(f *pflag.FlagSet, r *serve.Rule, once bool) error {
	switch {
	case once && f.Changed("times"):
		return usagef("write either --once or --times")
	case once:
		r.Times = 1
	case f.Changed("times") && r.Times < 1:
		return usagef("--times %d: write a number from 1; without --times the rule affects all requests", r.Times)
	}
	switch {
	case f.Changed("probability") && !(r.Probability > 0 && r.Probability <= 1):
		return usagef("--probability %v: write a number above 0, up to 1", r.Probability)
	case f.Changed("seed") && !f.Changed("probability"):
		return usagef("--seed needs --probability, as in --probability 0.05")
	case f.Changed("seed") && r.Seed == 0:
		return usagef("--seed 0: write a number from 1, or no seed for a random one")
	}
	return nil
}

// String describes a rule on one line.
func (r ctlRule) String() string {
	text := fmt.Sprintf("rule %d: %s", r.ID, r.API)
	add := func(name string, value any, unset bool) {
		if !unset {
			text += fmt.Sprintf(" %s=%v", name, value)
		}
	}
	add("error", r.Error, r.Error == "")
	add("delay", r.Delay, r.Delay == "")
	add("throttle", r.Throttle, r.Throttle == "")
	add("topic", r.Topic, r.Topic == "")
	add("partitions", r.Partitions, len(r.Partitions) == 0)
	add("client", r.Client, r.Client == "")
	add("group", r.Group, r.Group == "")
	add("brokers", r.Brokers, len(r.Brokers) == 0)
	add("times", r.Times, r.Times == 0)
	add("probability", r.Probability, r.Probability == 0)
	add("seed", r.Seed, r.Seed == 0)
	return fmt.Sprintf("%s, applied %d times", text, r.Applied)
}

func (c *ctlCommand) list(out io.Writer) error {
	var rules []ctlRule
	var faults []string
	var brokers []serve.BrokerState
	var scheduled ctlScheduled
	for path, into := range map[string]any{"rules": &rules, "faults": &faults, "brokers": &brokers, "schedule": &scheduled} {
		if err := c.call(http.MethodGet, path, nil, into); err != nil {
			return err
		}
	}
	for _, b := range brokers {
		state := "running"
		if !b.Running {
			state = "down"
		} else if b.Starting {
			state = "starting"
		}
		fmt.Fprintf(out, "broker %d: %s, %s\n", b.ID, b.Address, state)
	}
	for _, f := range faults {
		fmt.Fprintf(out, "fault: %s\n", f)
	}
	for _, f := range scheduled.Pending {
		fmt.Fprintf(out, "scheduled: %s\n", f)
	}
	for _, r := range rules {
		fmt.Fprintln(out, r)
	}
	return nil
}

func (c *ctlCommand) clear(ids []string) error {
	if len(ids) == 0 {
		return c.call(http.MethodDelete, "rules", nil, nil)
	}
	for _, id := range ids {
		if _, err := strconv.Atoi(id); err != nil {
			return usagef("%q is not the number of a rule; simrun ctl list shows them", id)
		}
		if err := c.call(http.MethodDelete, "rules/"+id, nil, nil); err != nil {
			return err
		}
	}
	return nil
}

func (c *ctlCommand) inject(schedule string) error {
	return c.call(http.MethodPost, "faults", map[string]string{"schedule": schedule}, nil)
}

// call sends a request to the control API.
func (c *ctlCommand) call(method, path string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequest(method, "http://"+strings.TrimSuffix(strings.TrimPrefix(c.at, "http://"), "/")+"/ctl/"+path, bytes.NewReader(body))
	if err != nil {
		return usagef("--at %q is no address; write host:port, as in 127.0.0.1:9404", c.at)
	}
	token, err := readSecret("--token-file", c.tokenFile, tokenVariable)
	if err != nil {
		return err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := (&http.Client{Timeout: ctlTimeout}).Do(req)
	if err != nil {
		return fmt.Errorf("%w; start the cluster with simrun serve --metrics %s, or write its address with --at", err, c.at)
	}
	defer resp.Body.Close()
	var failed struct{ Error string }
	text, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return err
	case resp.StatusCode != http.StatusOK && json.Unmarshal(text, &failed) == nil && failed.Error != "":
		return usageError{errors.New(failed.Error)}
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("%s is no cluster of simrun serve: %s", c.at, resp.Status)
	case out == nil:
		return nil
	}
	return json.Unmarshal(text, out)
}
