package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"trial/host/serve"
	"trial/internal/input"
	"trial/internal/kafkaenv"
	"trial/internal/textfile"
)

func newContainer() *cobra.Command {
	var config string
	cmd := &cobra.Command{
		Use:   "container",
		Short: "Run one Kafka node that environment variables describe",
		Long: `container is the command of the container image. It starts one node as the images
apache/kafka and confluentinc/cp-kafka do: KAFKA_NUM_PARTITIONS=3 sets the config
num.partitions, and CLUSTER_ID the id of the cluster. Without roles and a quorum the
node is a cluster of its own, and clients connect to localhost:9092.

Further variables are flags of simrun serve. Semicolons or lines separate items:

  SIMRUN_TOPICS       --topic       orders:12;payments
  SIMRUN_USERS        --user        alice:secret;bob:hunter2
  SIMRUN_SUPER_USERS  --super-user  alice
  SIMRUN_ACLS         --acl         allow bob read topic orders
  SIMRUN_QUOTAS       --quota       user bob consumer_byte_rate=1048576
  SIMRUN_TLS          --tls         /etc/kafka/secrets
  SIMRUN_FROM         --from        /mnt/fixture
  SIMRUN_METRICS      --metrics     :9404
  SIMRUN_REMOTE_CTL   --remote-ctl  true

SIMRUN_DATA is the default of log.dirs. SIMRUN_SECRET is the secret of the nodes.
SIMRUN_CTL_TOKEN is a token that requests to the port of SIMRUN_METRICS need.
The variables of bitnami/kafka work too, such as KAFKA_CLIENT_USERS.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			node, err := containerNode(config, cmd.Flags().Changed("config"))
			if err != nil {
				return input.Wrong(err)
			}
			return serveNode(cmd, node)
		},
	}
	cmd.Flags().StringVar(&config, "config", kafkaenv.MountedProperties, "server.properties `file`, which the variables override")
	return cmd
}

// containerNode reads the environment and the properties file. Without required the file may be missing.
func containerNode(config string, required bool) (*kafkaenv.Node, error) {
	mounted, err := serve.ReadProperties(config)
	for _, other := range kafkaenv.BitnamiProperties {
		if !required && errors.Is(err, fs.ErrNotExist) {
			mounted, err = serve.ReadProperties(other)
		}
	}
	if err != nil && (required || !errors.Is(err, fs.ErrNotExist)) {
		return nil, err
	}
	hostname, _ := os.Hostname() // without a name the node advertises localhost
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("finding a port for the controller: %w", err)
	}
	defer free.Close()
	return kafkaenv.Translate(kafkaenv.Container{
		Env: os.Environ(), Mounted: mounted, Hostname: hostname, ReadFile: textfile.ReadSmall, ControllerPort: free.Addr().(*net.TCPAddr).Port,
	})
}

// serveNode runs simrun serve with the configs and the flags of the node.
func serveNode(cmd *cobra.Command, node *kafkaenv.Node) error {
	s, inner := &serveCommand{properties: node.Configs}, &cobra.Command{}
	s.flags(inner)
	inner.SetContext(cmd.Context())
	inner.SetOut(cmd.OutOrStdout())
	inner.SetErr(cmd.ErrOrStderr())
	for _, f := range node.Flags {
		if inner.Flags().Set(f.Name, f.Value) != nil { // the error would quote the value, which may be a password
			return usagef("%s is not a valid value of --%s; see simrun serve --help", f.Variable, f.Name)
		}
	}
	for _, w := range node.Warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "simrun:", w)
	}
	if s.cfg.ClusterID = node.ClusterID; node.ClusterID == "" && s.cfg.From == "" && !formatted(node.Configs) {
		s.cfg.ClusterID = kafkaenv.DefaultClusterID
	}
	s.cfg.Standalone = node.Standalone
	for _, u := range node.Credentials {
		s.cfg.Credentials = append(s.cfg.Credentials, serve.User(u))
	}
	s.ready = func(*serve.Cluster) { printStarted(cmd.OutOrStdout(), node) }
	return s.run(inner)
}

// formatted reports whether a log directory has a cluster id already.
func formatted(set map[string]string) bool {
	dirs := cmp.Or(set["log.dirs"], set["log.dir"], "/tmp/kafka-logs") + "," + set["metadata.log.dir"]
	for dir := range strings.FieldsFuncSeq(dirs, func(r rune) bool { return r == ',' }) {
		if _, err := os.Stat(filepath.Join(strings.TrimSpace(dir), "meta.properties")); err == nil {
			return true
		}
	}
	return false
}

// printStarted prints the lines of Kafka's log for which Testcontainers modules and scripts wait.
func printStarted(w io.Writer, node *kafkaenv.Node) {
	if strings.Contains(node.Configs["process.roles"], "broker") {
		fmt.Fprintf(w, "[BrokerLifecycleManager id=%s] The broker has been unfenced. Transitioning from RECOVERY to RUNNING.\n", node.ID())
	}
	fmt.Fprintf(w, "[KafkaRaftServer nodeId=%s] Kafka Server started (kafka.server.KafkaRaftServer)\n", node.ID())
	if node.ZooKeeper {
		fmt.Fprintf(w, "[KafkaServer id=%s] started (kafka.server.KafkaServer)\n", node.ID())
	}
}
