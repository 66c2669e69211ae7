// Package kafkaenv (internal) translates the environment of a container to the configs of a node, by the rules
// of the images apache/kafka, confluentinc/cp-kafka and bitnami/kafka.
//
// # Invariants
//
//   - a config from a variable or from the mounted file is never replaced by a default
//   - errors and warnings contain names of variables and files, and never a password
//
// Not here: checks of the configs and the start of the node (host/serve), the image (tools/image).
package kafkaenv

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/host/configfile"
)

// MountedProperties is the server.properties that users mount into a container.
const MountedProperties = "/mnt/shared/config/server.properties"

// DefaultClusterID is the id of new data without CLUSTER_ID, as in apache/kafka.
const DefaultClusterID = "5L6g3nShT-eMCtK--X86sw"

// Container is the input of Translate.
type Container struct {
	Env      []string          // NAME=value, as from os.Environ
	Mounted  map[string]string // the content of MountedProperties; variables override it
	Hostname string
	ReadFile func(path string) ([]byte, error)
	// ControllerPort is a free port. It is used if the configs have no listener for the controller.
	ControllerPort int
}

// Node is the node that a container describes.
type Node struct {
	Configs   map[string]string // as in a server.properties
	ClusterID string            // empty if no variable sets it
	// ZooKeeper reports that the configs were written for ZooKeeper. The node uses its own controller instead.
	ZooKeeper bool
	// Standalone reports that the configs have no controller which other nodes could use.
	Standalone  bool
	Credentials []User // for SCRAM
	Flags       []Flag
	Warnings    []string
}

// User is a name with a password.
type User struct{ Name, Password string }

// ID returns the id of the node, as it is configured.
func (n *Node) ID() string { return cmp.Or(n.get("node.id"), n.get("broker.id")) }

func (n *Node) get(name string) string { return strings.TrimSpace(n.Configs[name]) }

func (n *Node) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(n.Warnings, text) {
		n.Warnings = append(n.Warnings, text)
	}
}

// setDefault sets a config that is missing or empty. An empty value sets nothing.
func (n *Node) setDefault(name, value string) {
	if n.get(name) == "" && value != "" {
		n.Configs[name] = value
	}
}

// Translate returns the node that the variables and the files of a container describe.
func Translate(c Container) (*Node, error) {
	env := variables(c.Env)
	n := &Node{Configs: map[string]string{}, Warnings: unknownVariables(slices.Sorted(maps.Keys(env)))}
	b := newBitnami(n, env, c.ReadFile)
	n.Flags, n.ClusterID = flags(env), strings.TrimSpace(cmp.Or(env["CLUSTER_ID"], env["KAFKA_KRAFT_CLUSTER_ID"], env["KAFKA_CLUSTER_ID"]))
	maps.Copy(n.Configs, c.Mounted)
	if err := n.readVariables(env); err != nil {
		return nil, err
	}
	warnings, err := configfile.Resolve(func(name string) (string, bool) { v, ok := env[name]; return v, ok }, n.Configs)
	if err != nil {
		return nil, err
	}
	n.Warnings = append(n.Warnings, warnings...)
	if dir := b.dataDir(env["SIMRUN_DATA"]); dir != "" && n.get("log.dir") == "" {
		n.setDefault("log.dirs", dir)
	}
	b.completeCluster()
	n.completeListeners()
	n.completeSingleNode(c.ControllerPort)
	n.advertiseHostname(c.Hostname)
	if err := n.readSecrets(env, c.ReadFile); err != nil {
		return nil, err
	}
	if b.used {
		err = b.secure()
	} else {
		err = n.readJAAS(jaasFileOf(env["KAFKA_OPTS"]), c.ReadFile)
	}
	if err != nil {
		return nil, err
	}
	return n, nil
}

// variables returns the values by name. The last one of a name counts.
func variables(list []string) map[string]string {
	env := map[string]string{}
	for _, kv := range list {
		if name, value, ok := strings.Cut(kv, "="); ok {
			env[name] = value
		}
	}
	return env
}

// readVariables sets a config for each KAFKA_ variable, and then for each KAFKA_CFG_ variable.
func (n *Node) readVariables(env map[string]string) (err error) {
	for _, prefix := range []string{kafkaPrefix, bitnamiPrefix} {
		for _, variable := range slices.Sorted(maps.Keys(env)) {
			name, ok := configName(variable, prefix)
			if !ok {
				continue
			}
			if n.Configs[name], err = configValue(variable, env[variable]); err != nil {
				return err
			}
		}
	}
	return nil
}
