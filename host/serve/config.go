package serve

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"trial/engine"
)

// Config is the configuration of a cluster. The zero Config is one broker on a free loopback port
// with its data in a temporary directory.
type Config struct {
	// Brokers is the number of brokers. Their ids start at 1. Zero: as many as Data has, or one.
	Brokers int
	// Listen is the address of broker 1; broker k uses the port plus k - 1. With port 0 each broker
	// gets a free port. It replaces the first address in the setting listeners. Without both it is
	// 127.0.0.1:0.
	Listen string
	// PortStep is the difference between the ports of one broker and those of the next. Zero: 1.
	PortStep int
	// Advertise is the host in the advertised addresses; the host of Listen if empty.
	Advertise string
	// Data is the directory for the data of the cluster, with a folder nk for node k. It may be
	// several directories, separated by commas as in Kafka's log.dirs. Then each node has as many
	// log directories, and one of them may fail. A directory with a meta.properties is itself a log
	// directory of the node that this file names; log directories of Apache Kafka work in this way.
	// Empty: a temporary directory, which is not synced and is removed at the end.
	Data string
	// From is a data directory in the form of Data. The cluster starts with a copy of it, and From stays unchanged. If
	// Data already contains the copy from an earlier start, nothing is copied.
	From string
	// Racks lists each broker's rack, or is empty.
	Racks []string
	// Peers are all nodes of a cluster in which each node is a separate process. This process then
	// runs only the node with the id Node. The default of Listen is the address of this node in
	// Peers, which the node itself must be able to reach, too. The controller listens on the same
	// host.
	Peers []Peer
	Node  int32
	// ClusterID is the id of the cluster. Empty: the id in Data. New data gets an id that is derived
	// from Peers, or a random one.
	ClusterID string
	// Settings are broker configs with Kafka's names. metadata.log.dir is a directory with a folder
	// for each node, like Data. It may be one of those in Data. listeners and advertised.listeners
	// have the addresses of broker 1, or of the first peer. With config.providers, values here and in
	// Own may have placeholders, such as ${env:NAME} and ${file:PATH:KEY}.
	Settings map[string]string
	// Own holds one node's complete server.properties, including its identity and addresses. Brokers, Peers, Racks and
	// Listen must then be empty, and Data must contain its log.dirs.
	Own map[string]string
	// Standalone declares that the node configured by Own is the whole cluster. With an authorizer it then needs no
	// entry for itself in super.users, like the brokers of a cluster in one process.
	Standalone bool

	// Topics are created if they do not exist. It is an error if one exists with other values.
	Topics []Topic
	// Users can log in with PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512. If no listener for clients has
	// SASL, all of them get it. A stored user gets the password from here.
	Users []User
	// Credentials are stored for SCRAM-SHA-256 and SCRAM-SHA-512, like Users. They change no listener.
	Credentials []User
	// ACLs are permissions, as in "allow alice read,write topic orders". They turn the authorizer on.
	// Their form is: allow|deny USER OPERATION[,OPERATION...] TYPE [NAME|PREFIX*] [from HOST].
	ACLs []string
	// SuperUsers have all permissions, as the nodes have. They turn the authorizer on.
	SuperUsers []string
	// Quotas are limits, as in "user alice producer_byte_rate=1048576". They replace stored values.
	// Their form is: [user NAME] [client-id NAME] [ip ADDRESS] QUOTA=VALUE..., with * for the default.
	Quotas []string
	// TLS is a directory with a certificate authority (ca.pem, ca.key), which is created if it is
	// missing. The brokers get certificates from it, and a client gets client.pem, client.key and
	// client.properties there. If no listener for clients has TLS, all of them get it.
	TLS string
	// TLSClients are the names of further clients that get such files.
	TLSClients []string
	// Secret is shared by the nodes of a cluster that run in separate processes. They then use
	// mutual TLS for each other. Empty: nodes with TLS or Users derive a secret from these.
	Secret string
	// ControlToken is needed for all requests to the handlers of Control, Guard and RequireToken.
	// Empty: they need none.
	ControlToken string

	// Prepare is called when the cluster has its topics, users, ACLs and quotas, before clients get
	// their first response. It must not connect to the cluster. Its error ends the start.
	Prepare func(*Cluster) error

	// Logger gets the log lines for administrators; nil drops them.
	Logger *slog.Logger
	// Facts receives the events that nodes report to checkers, each on its node's event loop. If nil, they are dropped.
	Facts func(engine.NodeID, engine.Fact)

	identity  *identity  // identity and addresses from Own; nil without Own
	authority *authority // from TLS; nil without TLS
	declared  declared
	ignored   []string // the configs that UseProperties has left out
	catchesUp bool     // clients of brokers in this process wait until replicas have caught up
}

// log returns the logger, never nil.
func (c *Config) log() *slog.Logger {
	if c.Logger == nil {
		return slog.New(slog.DiscardHandler)
	}
	return c.Logger
}

// MaxBrokers is the maximum number of brokers in one process.
const MaxBrokers = 50

// maxVoters is the maximum size of the metadata quorum; other nodes are observers.
const maxVoters = 5

// normalize sets defaults and checks the configuration. Checks that need the number of brokers are
// skipped if that is not known yet.
func (c *Config) normalize() error {
	if strings.ContainsFunc(c.ClusterID, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return fmt.Errorf("cluster id %q: use only letters, digits, - and _", c.ClusterID)
	}
	if c.PortStep < 0 || c.PortStep > 65535 || c.PortStep != 0 && !c.allInProcess() {
		return fmt.Errorf("port step %d: it is a number from 1 to 65535, for brokers in one process", c.PortStep)
	}
	if err := c.normalizeAdvertise(); err != nil {
		return err
	}
	if len(c.Peers) > 0 {
		return errors.Join(c.normalizeNode(), checkShared(c.Settings), c.checkReplicas(len(c.Peers)))
	}
	if c.Own != nil {
		return c.normalizeOwn()
	}
	if c.Listen == "" && c.Settings[listenersConfig] == "" {
		c.Listen = freeLoopback
	}
	if c.Brokers < 0 || c.Brokers > MaxBrokers {
		return fmt.Errorf("brokers = %d: a cluster has 1 to %d", c.Brokers, MaxBrokers)
	}
	if c.Listen != "" {
		host, port, err := splitAddr(c.Listen)
		if err != nil {
			return fmt.Errorf("listen %w", err)
		}
		if last := port + (c.Brokers-1)*max(c.PortStep, 1); port != 0 && last > 65535 {
			return fmt.Errorf("listen %s: broker %d would need port %d, and ports end at 65535", c.Listen, c.Brokers, last)
		}
		if c.Advertise == "" && c.Settings[advertisedConfig] == "" && (host == "" || isUnspecified(host)) {
			return fmt.Errorf("listen %s: clients cannot connect to this address; set advertise to a host that they can reach", c.Listen)
		}
	}
	if len(c.Racks) != 0 && c.Brokers != 0 && len(c.Racks) != c.Brokers {
		return fmt.Errorf("%d racks for %d brokers: set one rack for each broker, or none", len(c.Racks), c.Brokers)
	}
	return errors.Join(checkShared(c.Settings), c.checkReplicas(c.Brokers))
}

// normalizeAdvertise checks that Advertise is a host, and removes the brackets of an IPv6 address.
func (c *Config) normalizeAdvertise() error {
	if ip, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(c.Advertise, "["), "]")); err == nil {
		c.Advertise = ip.String()
	} else if strings.ContainsAny(c.Advertise, ":/,[] \t\n") {
		return fmt.Errorf("advertise %q: write one host without a port, as in localhost; for another port than that of the listener, "+
			"set advertised.listeners, as in PLAINTEXT://localhost:9093", c.Advertise)
	}
	return nil
}

// checkReplicas checks that there are enough brokers for the topics; 0: their number is not known.
func (c *Config) checkReplicas(brokers int) error {
	for _, t := range c.Topics {
		if brokers > 0 && t.Replicas > brokers {
			return fmt.Errorf("topic %s has %d replicas, but the number of brokers is %d: start more brokers, or declare fewer replicas", t.Name, t.Replicas, brokers)
		}
	}
	return nil
}

// metadataDir is the config for the directory of the metadata log.
const metadataDir = "metadata.log.dir"

// dirs returns the absolute paths of the directories for partitions, and of the one for the
// metadata log if it is configured.
func (c *Config) dirs() (list []string, meta string, err error) {
	if list, err = absolute(c.Data); err != nil {
		return nil, "", err
	}
	if meta = c.Settings[metadataDir]; meta != "" {
		meta, err = filepath.Abs(meta)
	}
	return list, meta, err
}

// absolute returns the absolute paths of directories that are separated by commas.
func absolute(dirs string) (list []string, err error) {
	for _, dir := range strings.Split(dirs, ",") {
		if dir = strings.TrimSpace(dir); dir == "" {
			continue
		}
		root, err := filepath.Abs(dir)
		if err != nil {
			return nil, fmt.Errorf("data directory %s: %w", dir, err)
		}
		if slices.Contains(list, root) {
			return nil, fmt.Errorf("data directory %s is listed twice", dir)
		}
		list = append(list, root)
	}
	return list, nil
}

// splitAddr splits host:port.
func splitAddr(addr string) (host string, port int, err error) {
	host, p, err := net.SplitHostPort(addr)
	if err != nil {
		if ae, is := errors.AsType[*net.AddrError](err); is {
			err = errors.New(ae.Err)
		}
		return "", 0, fmt.Errorf("%q: %w; write host:port, as in 127.0.0.1:9092", addr, err)
	}
	if port, err = strconv.Atoi(p); err != nil || port < 0 || port > 65535 {
		return "", 0, fmt.Errorf("%q: the port must be a number from 0 to 65535", addr)
	}
	return host, port, nil
}
