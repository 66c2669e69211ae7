package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/control"
	"trial/faults"
	"trial/host/serve"
)

// ctlCommand controls a cluster that simrun serve runs.
type ctlCommand struct{ control.Client }

const ctlHelp = `ctl injects faults into a cluster started with simrun serve --metrics. It can
fail or delay client requests, and kill, pause or partition brokers:

  simrun serve --brokers 3 --topic orders:3:3 --metrics 127.0.0.1:9404
  simrun ctl fail Produce --error NOT_LEADER_OR_FOLLOWER --times 2
  simrun ctl delay Fetch --by 300ms
  simrun ctl kill leader of orders-0 for 5s
  simrun ctl run --seed 7 --for 1m

fail, delay and throttle each add a rule. --times counts across all brokers. A
new rule also applies to fetches that are already waiting, and --topic also
matches a metadata request for all topics. Requests between brokers match only
with --client, as in broker-1-fetcher-0. Rules can't match ApiVersions, SASL or
streams group requests. Clients that use transaction version 2 (KIP-890) send
neither AddPartitionsToTxn nor AddOffsetsToTxn.

The error code goes where Kafka puts it: on the partition, topic, group or whole
response. Other parts of the request succeed. With acks=0, an error closes the
connection. Old request versions get INVALID_PRODUCER_EPOCH instead of
PRODUCER_FENCED. A ShareFetch error fails a partition's acknowledgements and
fetch, starting with the next request. INVALID_RECORD_STATE fails only the
acknowledgements, and their records stay acquired until the locks expire.

A failed request has no effect, except that a Produce failed with
REQUEST_TIMED_OUT or NOT_ENOUGH_REPLICAS_AFTER_APPEND still appends its records.
If several rules match a request, only the oldest returns its error. So with two
--once rules, the first fails the request and the second its retry.

A delayed request takes effect at once, and only its response is late. A delayed
fetch returns the records that exist after the delay. Delays of pipelined
requests add up, and clear sends delayed responses at once. throttle sets the
response's throttle time, and the broker stops reading from the connection for
that long.`

func newCtl() *cobra.Command {
	c := &ctlCommand{}
	cmd := &cobra.Command{
		Use:   "ctl",
		Short: "Inject request errors and broker faults into a running cluster",
		Long:  ctlHelp,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && slices.Contains(faults.Actions(), faults.Action(args[0])) {
				return nil
			}
			return noArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return c.Inject(strings.Join(args, " ")) // a fault of simulated clusters: the error says so
			}
			return usagef("ctl needs a command; choose from %s", strings.Join(subcommands(cmd), ", "))
		},
	}
	cmd.PersistentFlags().StringVar(&c.At, "at", "127.0.0.1:9404", "the cluster's --metrics `address`")
	cmd.PersistentFlags().StringVar(&c.TokenFile, "token-file", "", "token `file`, if the cluster was started with --ctl-token-file (default: $"+control.TokenVariable+")")
	cmd.AddCommand(c.rule("fail", "Fail requests with an error code"), c.rule("delay", "Delay responses"), c.rule("throttle", "Add a throttle time to responses, as a quota does"))
	cmd.AddCommand(&cobra.Command{Use: "list", Short: "Show rules, faults and brokers", Args: noArgs, RunE: func(cmd *cobra.Command, _ []string) error { return c.list(cmd.OutOrStdout()) }})
	cmd.AddCommand(&cobra.Command{Use: "clear [RULE]...", Short: "Remove rules: all, or those with these numbers", RunE: func(_ *cobra.Command, args []string) error { return c.Clear(args) }})
	cmd.AddCommand(c.runCommand(), c.scheduleCommand())
	for _, sub := range cmd.Commands() {
		refuseRepeatedFlags(sub)
	}
	cmd.AddCommand(&cobra.Command{Use: "heal", Short: "End all faults, and cancel those that have not begun", Args: noArgs, RunE: func(*cobra.Command, []string) error { return c.Heal() }})
	for _, x := range [][2]string{
		{"kill BROKER [for 3s]", "Kill a broker, like kill -9"},
		{"stop BROKER [for 3s]", "Shut a broker down gracefully"},
		{"start BROKER", "Start a broker that is down"},
		{"restart BROKER", "Start a broker, or stop and start it"},
		{"pause BROKER [for 3s]", "Suspend a broker; its connections stay open"},
		{"cut BROKER [for 3s]", "Partition a broker from the other brokers"},
		{"slow BROKER by 20ms [for 3s]", "Delay all responses of a broker"},
		{"resume BROKER", "End all faults on a broker"},
	} {
		cmd.AddCommand(&cobra.Command{Use: x[0], Short: x[1], Long: x[1] + ".\nBROKER is an id, \"leader of orders-0\", \"follower of orders-0\" or \"controller\".", RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usagef("%s needs a broker, as in: simrun ctl %s 2", cmd.CommandPath(), cmd.Name())
			}
			return c.Inject(cmd.Name() + " " + strings.Join(args, " "))
		}})
	}
	return cmd
}

// rule returns a command that adds a rule.
func (c *ctlCommand) rule(name, short string) *cobra.Command {
	var r control.Rule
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
		f.StringVar(&r.Error, "error", "", "Kafka `error` name, as in NOT_LEADER_OR_FOLLOWER")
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
		state, err := c.Add(r)
		if err != nil {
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

func (c *ctlCommand) list(out io.Writer) error {
	s, err := c.State()
	if err != nil {
		return err
	}
	for _, b := range s.Brokers {
		state := "running"
		if !b.Running {
			state = "down"
		} else if b.Starting {
			state = "starting"
		}
		fmt.Fprintf(out, "broker %d: %s, %s\n", b.ID, b.Address, state)
	}
	for _, f := range s.Faults {
		fmt.Fprintf(out, "fault: %s\n", f)
	}
	for _, f := range s.Schedule.Pending {
		fmt.Fprintf(out, "scheduled: %s\n", f)
	}
	for _, r := range s.Rules {
		fmt.Fprintln(out, r)
	}
	return nil
}
