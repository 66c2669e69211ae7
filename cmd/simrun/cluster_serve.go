package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/operator"
	"trial/cmd/simrun/internal/planfile"
	"trial/host/serve"
	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/sim/strimzi"
)

// strimziServe has the flags with which simrun serve runs the cluster of Strimzi files.
type strimziServe struct {
	files    []string
	secrets  string
	operator *operator.Operator // nil without --cluster
}

func (s *strimziServe) register(f *pflag.FlagSet) {
	f.StringArrayVar(&s.files, "cluster", nil, "Strimzi `file` or folder, or - for standard input: serve its brokers, listeners, topics and users; repeatable")
	f.StringVar(&s.secrets, "secrets", "", "with --cluster: `directory` for certificates, passwords and client configs (default: secrets in --data, or a temporary one)")
}

// apply adds the cluster of the files to cfg.
func (s *strimziServe) apply(cmd *cobra.Command, cfg *serve.Config) error {
	if len(s.files) == 0 {
		if cmd.Flags().Changed("secrets") {
			return usagef("--secrets needs --cluster with Strimzi files")
		}
		return nil
	}
	for _, name := range []string{"brokers", "peers", "config"} {
		if cmd.Flags().Changed(name) {
			return usagef("--%s cannot be used with --cluster: the files describe the nodes, and all of them run in this process", name)
		}
	}
	if cfg.Own != nil {
		return usagef("--cluster cannot be used with the configs of one node")
	}
	files, err := planfile.Strimzi(cmd.InOrStdin(), "--cluster", s.files)
	if err != nil {
		return err
	}
	c, err := strimzi.Load(files...)
	if err != nil {
		return input.Wrong(err)
	}
	s.operator, err = operator.Apply(c, clusterZones, s.secrets, cfg)
	return err
}

// started removes what the files no longer have, writes the files for clients, and describes the cluster.
func (s *strimziServe) started(ctx context.Context, cmd *cobra.Command, c *serve.Cluster) error {
	o := s.operator
	if err := o.Reconcile(ctx, c); err != nil {
		return fmt.Errorf("--cluster: %w", err)
	}
	out := cli.NewScreen(cmd.ErrOrStderr())
	pods := xslices.Map(o.Brokers, func(m strimzi.Member) string { return m.Pod })
	out.Say(4, fmt.Sprintf("cluster %s: brokers %s are numbered from 1", o.Cluster.Name, strings.Join(pods, ", ")))
	for i := range o.Listeners {
		l := &o.Listeners[i]
		fmt.Fprintf(out.W, "  listener %s (%s): %s\n", l.Name, l.Describe(), strings.Join(c.AddrsOf(operator.KafkaName(l)), ","))
	}
	if err := o.WriteSecrets(c, func(what, path string) { fmt.Fprintf(out.W, "  %s: %s\n", what, path) }); err != nil {
		return usagef("--secrets: %w", err)
	}
	sayAccess(out, o.Cluster)
	if len(o.Cluster.Ignored) > 0 {
		out.Say(4, "  ignored, no effect here: "+strings.Join(o.Cluster.Ignored, ", "))
	}
	return nil
}
