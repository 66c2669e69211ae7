package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/control"
	"trial/cmd/simrun/internal/ready"
	"trial/host/serve"
	"trial/internal/cli"
	"trial/internal/configfile"
	"trial/internal/input"
	"trial/internal/kafkaenv"
	"trial/internal/textfile"
)

// serveCommand runs a real cluster.
type serveCommand struct {
	cfg      serve.Config
	set      []string
	data     []string
	peers    string
	logLevel string
	metrics  string
	remote   bool   // simrun ctl may run on other machines
	token    string // file with the token of --metrics
	config   string
	contents serveContents
	announce announcer
	strimzi  strimziServe

	properties map[string]string    // not nil: the content of --config
	ready      func(*serve.Cluster) // not nil: called when the cluster serves
}

// defaultAddress is the address of broker 1.
const defaultAddress = "127.0.0.1:9092"

// downPoll is the time after which serve looks again for a broker that simrun ctl has stopped.
const downPoll = 100 * time.Millisecond

// stopGrace is the time limit for a controlled shutdown.
const stopGrace = 30 * time.Second

func newServe() *cobra.Command {
	s := &serveCommand{}
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Serve ordinary Kafka clients on real sockets and files",
		Long: `serve runs Trial's brokers on sockets, in this process: broker k listens on the
port of --listen plus k - 1. SIGINT and SIGTERM shut it down cleanly. It prints
one line when the brokers serve and have their topics, users, ACLs and quotas:

  simrun serve --brokers 3 --topic orders:12:3 --user alice:secret --json

With --peers each broker is a process of its own, on this machine or on others.
All get the same list of addresses, and --node says which one a process is:

  simrun serve --node 1 --peers kafka1:9092,kafka2:9092,kafka3:9092 --data DIR
  simrun serve --node 2 --peers kafka1:9092,kafka2:9092,kafka3:9092 --data DIR
  simrun serve --node 3 --peers kafka1:9092,kafka2:9092,kafka3:9092 --data DIR

Clients receive these addresses. The controller in a broker listens on the port
plus 1000, or on the one after a slash, as in kafka1:9092/9093. The first three
form the metadata quorum and their addresses make the cluster id; the list may
grow at its end. A broker serves when a majority of these three runs.
With the same secret in --secret-file or SIMRUN_SECRET the nodes authenticate
each other; each then also listens on its port plus 2000.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return s.run(cmd) },
	}
	s.flags(cmd)
	cli.AddAttached(cmd)
	return cmd
}

func (s *serveCommand) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.IntVar(&s.cfg.Brokers, "brokers", 0, "brokers in the cluster (default: those of --data, or 1)")
	f.StringVar(&s.peers, "peers", "", "`addresses` of all brokers, of which this process is one, as in kafka1:9092,kafka2:9092,kafka3:9092")
	f.Int32Var(&s.cfg.Node, "node", 0, "which of --peers this process is, from 1")
	f.StringVar(&s.cfg.ClusterID, "cluster-id", "", "`id` of the cluster (default: that of --data; for new data made from --peers, or random)")
	f.StringVar(&s.cfg.Listen, "listen", defaultAddress, "`address` of broker 1; with --peers the address to listen on, if it differs from the one in --peers")
	f.StringVar(&s.cfg.Advertise, "advertise", "", "`host` that clients connect to, without a port (default: that of --listen)")
	f.StringSliceVar(&s.data, "data", nil, "data `directory` (default: a temporary one); several, as in d1,d2, are log directories of each broker; log directories of Apache Kafka's brokers are served as they are")
	f.StringVar(&s.cfg.From, "from", "", "start with a copy of this data `directory`, which stays unchanged")
	f.IntVar(&s.cfg.PortStep, "port-step", 0, "difference between the ports of one broker and those of the next (default 1)")
	f.StringSliceVar(&s.cfg.Racks, "racks", nil, "rack of each broker, as in r1,r2,r3")
	f.StringArrayVar(&s.set, "set", nil, "broker config as `config=value`, by Kafka's name; repeatable")
	f.StringVar(&s.config, "config", "", "server.properties `file` of a Kafka node, to start; --set, --listen and --data override it; with --brokers or --peers it has settings for all")
	f.StringVar(&s.logLevel, "log-level", "info", "debug, info, warn or error")
	f.StringVar(&s.metrics, "metrics", "", "serve a web page, Prometheus metrics, pprof and simrun ctl on `address`")
	f.BoolVar(&s.remote, "remote-ctl", false, "accept simrun ctl from other machines, too; they can stop the brokers and read all records, without login or ACLs")
	f.StringVar(&s.token, "ctl-token-file", "", "`file` with a token that requests to --metrics need, except /ready; a missing file gets a random one (default: $"+control.TokenVariable+")")
	s.contents.register(f, &s.cfg)
	s.announce.register(f)
	s.strimzi.register(f)
}

// configure completes the configuration from the flags.
func (s *serveCommand) configure(cmd *cobra.Command) error {
	var level slog.Level
	if err := level.UnmarshalText([]byte(s.logLevel)); err != nil || strings.ContainsAny(s.logLevel, "+-") {
		return usagef("--log-level %q is none of debug, info, warn, error", s.logLevel)
	}
	if cmd.Flags().Changed("brokers") && (s.cfg.Brokers < 1 || s.cfg.Brokers > serve.MaxBrokers) {
		return usagef("--brokers %d: a cluster has 1 to %d", s.cfg.Brokers, serve.MaxBrokers)
	}
	if err := s.join(cmd.Flags()); err != nil {
		return err
	}
	s.cfg.Logger = slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: level}))
	set, err := parseSet(s.set)
	if err != nil {
		return err
	}
	s.cfg.Settings = map[string]string{}
	for _, kv := range set {
		s.cfg.Settings[kv.Key] = kv.Value
	}
	s.cfg.Data = strings.Join(s.data, ",")
	if !cmd.Flags().Changed("listen") {
		s.cfg.Listen = ""
	}
	if err := s.contents.apply(cmd.Flags(), &s.cfg); err != nil {
		return err
	}
	if err := s.readToken(cmd.Flags()); err != nil {
		return err
	}
	if s.config != "" && s.properties == nil {
		if s.properties, err = serve.ReadProperties(s.config); err != nil {
			return usagef("--config: %w", err)
		}
		// The listeners decide which parts of the file and of the JAAS file count, so their values are needed now.
		warnings, err := configfile.Resolve(os.LookupEnv, s.properties, s.cfg.Settings)
		if err != nil {
			return input.Wrong(err)
		}
		for _, w := range warnings {
			s.cfg.Logger.Warn(w)
		}
		if err := kafkaenv.AddJAAS(s.properties, s.cfg.Settings, os.Getenv("KAFKA_OPTS"), textfile.ReadSmall); err != nil {
			return input.Wrong(err)
		}
	}
	if s.properties != nil {
		s.cfg.UseProperties(s.properties)
	}
	return nil
}

func (s *serveCommand) run(cmd *cobra.Command) (err error) {
	if err := s.configure(cmd); err != nil {
		return err
	}
	if err := s.strimzi.apply(cmd, &s.cfg); err != nil {
		return err
	}
	if o := s.strimzi.operator; o != nil {
		defer o.Close()
	}
	if s.cfg.Listen == "" && s.cfg.Own == nil && len(s.cfg.Peers) == 0 && s.cfg.Settings["listeners"] == "" {
		s.cfg.Listen = defaultAddress
	}
	if err := s.announce.file.Prepare(); err != nil {
		return err
	}
	var metrics *control.Server
	if s.metrics != "" {
		if metrics, err = control.Listen(s.metrics); err != nil {
			return input.Wrong(err)
		}
		defer metrics.Close()
	}
	ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if s.strimzi.operator != nil { // the files for clients must exist when simrun wait returns
		s.cfg.Prepare = func(c *serve.Cluster) error { return s.strimzi.started(ctx, cmd, c) }
	}
	c, err := serve.Start(ctx, s.cfg)
	if ctx.Err() != nil && c == nil {
		return nil // it was stopped before it was serving
	}
	if errors.Is(err, serve.ErrEnded) {
		return err
	}
	if err != nil {
		return input.Wrong(err)
	}
	addrs := ready.AddressesOf(c, s.cfg.TLS)
	if o := s.strimzi.operator; o != nil {
		addrs.Secrets = o.Secrets()
	}
	if metrics != nil {
		metrics.Attach(c, s.remote)
		addrs.Metrics = metrics.Addr()
		s.cfg.Logger.Info("web page, metrics and simrun ctl: http://" + addrs.Metrics + "/")
	}
	defer s.announce.file.Withdraw()
	if err := s.announce.publish(cmd.OutOrStdout(), s.cfg.Logger, addrs); err != nil {
		c.KillAll()
		return err
	}
	if s.ready != nil {
		s.ready(c)
	}
	return s.wait(ctx, cmd, c)
}

// join reads the options of a broker that runs in its own process.
func (s *serveCommand) join(f *pflag.FlagSet) (err error) {
	if s.peers == "" && !f.Changed("peers") {
		if f.Changed("node") {
			return usagef("--node %d needs --peers with the addresses of all brokers; without --node this process serves all brokers", s.cfg.Node)
		}
		return nil
	}
	if s.cfg.Peers, err = serve.ParsePeers(s.peers); err != nil {
		return usagef("--peers: %w", err)
	}
	if !f.Changed("node") {
		return usagef("--peers needs --node, the number of the broker in this process, as in --node 1")
	}
	return nil
}

// wait returns after a signal, or when no broker is running.
func (s *serveCommand) wait(ctx context.Context, cmd *cobra.Command, c *serve.Cluster) error {
	var running sync.WaitGroup
	for _, id := range c.IDs() {
		running.Go(func() {
			err := c.Wait(id)
			for (c.Down(id) || c.Running(id)) && ctx.Err() == nil { // simrun ctl has stopped it
				select {
				case <-ctx.Done():
					return
				case <-time.After(downPoll):
				}
				if c.Running(id) {
					err = c.Wait(id)
				}
			}
			if err != nil {
				fmt.Fprintf(cmd.ErrOrStderr(), "simrun: broker %d ended: %v\n", id, err)
			}
		})
	}
	ended := make(chan struct{})
	go func() {
		running.Wait()
		close(ended)
	}()
	select {
	case <-ctx.Done():
	case <-ended:
		c.KillAll()
		return errors.New("no broker is running any more")
	}
	s.announce.file.Withdraw()
	grace, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	err := c.Stop(grace)
	<-ended
	return err
}
