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

	"trial/host/kafkaenv"
	"trial/host/serve"
	"trial/internal/file/input"
	"trial/internal/file/textfile"
)

const containerHelp = `container is the entry point of Trial's container image. It starts one node the
way apache/kafka and confluentinc/cp-kafka do: KAFKA_NUM_PARTITIONS=3 sets
num.partitions, and CLUSTER_ID sets the cluster id. Without process.roles and a
quorum it runs a single-node cluster, and clients connect to localhost:9092.

A single node needs no entry in super.users, and uses StandardAuthorizer if you
configure AclAuthorizer. Without listeners, a node listens on the ports of
advertised.listeners. A listener without a host advertises the container's name.

These variables set simrun serve flags. Separate items with semicolons. If an
item contains a semicolon, or a password a comma, end each item with a newline:

  SIMRUN_TOPICS       --topic       orders:12;payments
  SIMRUN_USERS        --user        alice:secret;bob:hunter2
  SIMRUN_SUPER_USERS  --super-user  alice
  SIMRUN_ACLS         --acl         allow bob read topic orders
  SIMRUN_QUOTAS       --quota       user bob consumer_byte_rate=1048576
  SIMRUN_TLS          --tls         /etc/kafka/secrets
  SIMRUN_FROM         --from        /mnt/fixture
  SIMRUN_METRICS      --metrics     :9404
  SIMRUN_REMOTE_CTL   --remote-ctl  true

SIMRUN_DATA is the default for log.dirs. SIMRUN_SECRET is the shared secret with
which nodes authenticate each other. SIMRUN_CTL_TOKEN is a token that requests
to the SIMRUN_METRICS port must carry.

TLS and SASL variables, as in apache/kafka:

  KAFKA_SSL_KEYSTORE_FILENAME, KAFKA_SSL_TRUSTSTORE_FILENAME
      stores in /etc/kafka/secrets
  KAFKA_SSL_KEYSTORE_CREDENTIALS, KAFKA_SSL_KEY_CREDENTIALS,
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS
      password files in that directory. A missing file is an error only if
      KAFKA_ADVERTISED_LISTENERS contains SSL://, and for the trust store only
      with KAFKA_SSL_CLIENT_AUTH
  KAFKA_OPTS=-Djava.security.auth.login.config=FILE
      JAAS file for mechanisms without sasl.jaas.config. Its section is
      KafkaServer or LISTENER.KafkaServer, with the listener in lower case

Variables and paths of bitnami/kafka (init scripts and *_COMMAND are not run):

  KAFKA_CFG_NUM_PARTITIONS=3
      sets num.partitions; internal topics then default to one replica
  KAFKA_CLIENT_USERS, KAFKA_CLIENT_PASSWORDS
      PLAIN and SCRAM users, reset at every start. If no variable or JAAS
      config defines users, the login is "user" with password "bitnami"
  KAFKA_INTER_BROKER_USER, KAFKA_INTER_BROKER_PASSWORD,
  KAFKA_CONTROLLER_USER, KAFKA_CONTROLLER_PASSWORD
      node logins. Append _FILE to any user or password variable to read a file
  /bitnami/kafka/config, /opt/bitnami/kafka/config
      kafka_jaas.conf and server.properties. Unlike in Bitnami's image,
      variables override server.properties
  certs in that directory
      kafka.keystore.jks and kafka.truststore.jks. With KAFKA_TLS_TYPE=PEM:
      kafka.keystore.pem, kafka.keystore.key and kafka.truststore.pem
  KAFKA_CERTIFICATE_PASSWORD, KAFKA_TLS_TRUSTSTORE_FILE
      the password of those files, and an alternative trust store
  KAFKA_TLS_CLIENT_AUTH, KAFKA_TLS_NAME_CLIENT_AUTH
      ssl.client.auth (default required), for all listeners or for NAME
  KAFKA_INITIAL_CONTROLLERS
      a static quorum
  a volume at /bitnami or /bitnami/kafka
      data goes to /bitnami/kafka/data. To reuse data written by Bitnami's
      image, run as user 1001

Commands in the image, besides simrun:

  run, configure, ensure, launch, bash-config
      in /etc/kafka/docker and /etc/confluent/docker; configure writes no
      properties file
  sh, bash
      mvdan.cc/sh with /dev/tcp; no kill, signal traps or descriptors above 2
  cat chmod cp cut env grep hostname ls mkdir mv nc rm sed sleep touch
      common options only
  kafka-topics
      --list and --create
  kafka-broker-api-versions, kafka-cluster cluster-id
      for health checks
  kafka-configs, kafka-storage
      SCRAM passwords; random-uuid and format
  zookeeper-server-start
      only opens the port

The kafka-* commands need a PLAINTEXT listener. They are also in /opt/kafka/bin,
with the suffix .sh.`

func newContainer() *cobra.Command {
	var config string
	cmd := &cobra.Command{
		Use:   "container",
		Short: "Run one Kafka node configured by environment variables",
		Long:  containerHelp,
		Args:  noArgs,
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
