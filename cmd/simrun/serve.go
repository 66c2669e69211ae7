package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/control"
	"trial/host/configfile"
	"trial/host/kafkaenv"
	"trial/host/serve"
	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/file/textfile"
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
		Long: `serve runs Trial's brokers on real sockets, in this process. Broker k listens on
the --listen port plus k - 1. SIGINT, SIGTERM and SIGHUP shut it down
gracefully. It prints one line once the brokers are up and their topics, users,
ACLs and quotas exist:

  simrun serve --brokers 3 --topic orders:12:3 --user alice:secret --json

With --peers, each broker is a separate process, on this machine or on others.
Give all of them the same address list, and each its own --node:

  simrun serve --node 1 --peers kafka1:9092,kafka2:9092,kafka3:9092 --data DIR
  simrun serve --node 2 --peers kafka1:9092,kafka2:9092,kafka3:9092 --data DIR
  simrun serve --node 3 --peers kafka1:9092,kafka2:9092,kafka3:9092 --data DIR

These addresses are advertised to clients. The k-th address is node k; write
other ids as 0@kafka0:9092. Each controller listens on its broker's port plus
1000, or on the port after a slash, as in kafka1:9092/9093. A peer with a host
name listens on all interfaces; behind NAT, add --listen 0.0.0.0:9092.

The first three peers form the metadata quorum, and the cluster id is derived
from their addresses. You can append peers later. A broker serves once a
majority of the quorum is up, and exits with 1 after a minute without one
(initial.broker.registration.timeout.ms). It waits up to two minutes for enough
brokers to create a --topic. It refuses to start if its data or its peers belong
to another cluster, or if its address isn't on this machine.

Listener configs must use this peer's port or the first peer's. In the second
case all ports shift by the difference between the two, so the nodes can share
one file. With the same secret in --secret-file or SIMRUN_SECRET, the nodes
authenticate each other, and each also listens on its port plus 2000.`,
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
	f.StringVar(&s.peers, "peers", "", "`addresses` of all brokers, including this one, as in kafka1:9092,kafka2:9092,kafka3:9092")
	f.Int32Var(&s.cfg.Node, "node", 0, "which of --peers this process is, from 1")
	f.StringVar(&s.cfg.ClusterID, "cluster-id", "", "cluster `id` (default: the one in --data, else derived from --peers, else random)")
	f.StringVar(&s.cfg.Listen, "listen", defaultAddress, "`address` of broker 1; with --peers the address to listen on, if it differs from the one in --peers")
	f.StringVar(&s.cfg.Advertise, "advertise", "", "`host` that clients connect to, without a port (default: that of --listen)")
	f.StringSliceVar(&s.data, "data", nil, "data `directory` (default: a temporary one); several, as in d1,d2, are log directories of each broker; log directories of Apache Kafka's brokers are served as they are")
	f.StringVar(&s.cfg.From, "from", "", "start with a copy of this data `directory`, which stays unchanged")
	f.IntVar(&s.cfg.PortStep, "port-step", 0, "port offset from one broker to the next (default 1)")
	f.StringSliceVar(&s.cfg.Racks, "racks", nil, "rack of each broker, as in r1,r2,r3")
	f.StringArrayVar(&s.set, "set", nil, "Kafka broker config as `config=value`; repeatable")
	f.StringVar(&s.config, "config", "", "start the node in this server.properties `file`; --set, --listen and --data override it; with --brokers or --peers its configs apply to all brokers")
	f.StringVar(&s.logLevel, "log-level", "info", "debug, info, warn or error")
	f.StringVar(&s.metrics, "metrics", "", "serve a web page, Prometheus metrics, pprof and simrun ctl on `address`")
	f.BoolVar(&s.remote, "remote-ctl", false, "accept simrun ctl from other machines, too; they can stop the brokers and read all records, without login or ACLs")
	f.StringVar(&s.token, "ctl-token-file", "", "`file` with a token that all requests to --metrics except /ready must carry; created with a random token if missing (default: $"+control.TokenVariable+")")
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
	ctx, stop := cli.Interruptible(cmd)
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
	addrs := control.AddressesOf(c, s.cfg.TLS)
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
				fmt.Fprintf(cmd.ErrOrStderr(), "simrun: broker %d exited: %v\n", id, err)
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
