package brokers

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"

	"trial/internal/file/yamlfile"
	"trial/sim/cluster/plan"
	"trial/sim/kafkadist"
)

// Description says how to run the nodes of an engine. docs/reference/engines.md explains its keys.
type Description struct {
	Kafka      string              `yaml:"kafka"`
	Metadata   plan.MetadataSource `yaml:"metadata"`
	Logs       string              `yaml:"logs"`
	Brokers    int32               `yaml:"max_brokers"`
	Durability plan.Durability     `yaml:"durability"`
	Node       *Role               `yaml:"node"`
	ZooKeeper  *Role               `yaml:"zookeeper"`

	// A MachineReader reads these keys.
	Services yaml.Node `yaml:"services"`
	Volumes  yaml.Node `yaml:"volumes"`
	machines Machines
	data     string // replaces Values.Data, unless it is empty

	dir     string // in which the commands run
	version kafkadist.Version
	java    *java // nil unless the engine is a release of Apache Kafka
}

// Role describes the broker or the ZooKeeper server of an engine. Commands and files are templates for Values.
type Role struct {
	Files     map[string]string `yaml:"files"`
	Format    string            `yaml:"format"`
	Formatted string            `yaml:"formatted"`
	Start     string            `yaml:"start"`
	Stop      string            `yaml:"stop"`
	Ready     string            `yaml:"ready"`
	Port      *int              `yaml:"port"`
	Keys      machineKeys       `yaml:",inline"`

	env   []string // see Machines
	image *Image
	ready *regexp.Regexp // nil: the node is ready when it listens
}

var stopSignals = map[string]syscall.Signal{"": syscall.SIGTERM, "SIGTERM": syscall.SIGTERM, "SIGINT": syscall.SIGINT, "SIGKILL": syscall.SIGKILL}

// ParseDescription reads and checks a description whose commands run in dir.
func ParseDescription(text, dir string) (*Description, error) {
	d := &Description{Kafka: "4.0", Metadata: plan.FromRequests, Logs: "own", Durability: plan.InISR, dir: dir}
	_, err := yamlfile.Decode(text, d)
	if err != nil {
		return nil, err
	}
	switch d.version, err = kafkadist.ParseVersion(d.Kafka); {
	case err != nil:
		return nil, fmt.Errorf("kafka: %w", err)
	case checkRelease(d.version, false) != nil:
		return nil, fmt.Errorf("kafka: %w", checkRelease(d.version, false))
	case d.Node == nil:
		return nil, errors.New("the key node is missing; the smallest description is: node: {start: COMMAND}")
	case !slices.Contains([]plan.MetadataSource{plan.FromKRaft, plan.FromZooKeeper, plan.FromRequests}, d.Metadata):
		return nil, fmt.Errorf("metadata: %q is none of kraft, zookeeper, requests", d.Metadata)
	case d.Logs != "own" && d.Logs != "kafka":
		return nil, fmt.Errorf("logs: %q is neither kafka nor own", d.Logs)
	case d.Metadata == plan.FromKRaft && d.Logs != "kafka":
		return nil, errors.New("metadata: kraft needs logs: kafka, because the run reads the metadata log")
	case d.Metadata == plan.FromZooKeeper && d.ZooKeeper == nil:
		return nil, errors.New("metadata: zookeeper needs the key zookeeper, which describes its servers")
	case !slices.Contains(plan.Durabilities, d.Durability):
		return nil, fmt.Errorf("durability: %q is none of isr, sync, quorum, store, memory", d.Durability)
	case d.ZooKeeper != nil && d.ZooKeeper.Keys.given():
		return nil, errors.New("zookeeper: only a node has environment, env_file, image, build and user; a server that needs them can be one of the services")
	case d.ZooKeeper != nil && d.ZooKeeper.Port != nil:
		return nil, fmt.Errorf("zookeeper: only a node has a port; ZooKeeper must listen at %d", zooKeeperPort)
	case d.Brokers < 0:
		return nil, fmt.Errorf("max_brokers: %d is negative; leave it out if there is no limit", d.Brokers)
	}
	return d, cmp.Or(d.Node.check("node"), d.ZooKeeper.check("zookeeper"))
}

var unknownValue = regexp.MustCompile(`^template: ([^:]+).* field (\w+) in type brokers.Values`)

var unknownFunction = regexp.MustCompile(`function "\w+" not defined`)

var fileName = regexp.MustCompile(`^\w[\w.-]*$`)

func (r *Role) check(key string) (err error) {
	switch {
	case r == nil:
		return nil
	case strings.TrimSpace(r.Start) == "" && !r.Keys.hasImage():
		return fmt.Errorf("%s: the key start is missing; it has the command of the server", key)
	case (r.Format == "") != (r.Formatted == ""):
		return fmt.Errorf("%s: format and formatted belong together: a command, and a file that it writes to each volume", key)
	case r.Port != nil && (*r.Port < 1 || *r.Port > math.MaxUint16):
		return fmt.Errorf("%s: port: %d is not from 1 to 65535; it is the port for Kafka's clients, 9092 by default", key, *r.Port)
	case stopSignals[r.Stop] == 0:
		return fmt.Errorf("%s: stop: %q is none of SIGTERM, SIGINT, SIGKILL", key, r.Stop)
	case slices.ContainsFunc(slices.Collect(maps.Keys(r.Files)), func(name string) bool { return !fileName.MatchString(name) }):
		return fmt.Errorf("%s: files: a name has only letters, digits, _, . and -; all files are in {{.Config}}", key)
	}
	if r.Ready != "" {
		if r.ready, err = regexp.Compile(r.Ready); err != nil {
			return fmt.Errorf("%s: ready: %w", key, err)
		}
	}
	if r.Keys.hasImage() { // its command may be that of the image, which is not read yet
		return nil
	}
	return r.checkTemplates(key)
}

// port returns the port for clients.
func (r *Role) port() uint16 {
	if r != nil && r.Port != nil {
		return uint16(*r.Port)
	}
	usual, _ := plan.Ports(nil)
	return usual
}

func (r *Role) checkTemplates(key string) error {
	if _, err := r.Render(ValuesOf(&plan.Plan{Brokers: 1}, 1)); err != nil {
		if m := unknownValue.FindStringSubmatch(err.Error()); m != nil {
			err = fmt.Errorf("%s: there is no value .%s; there are %s", m[1], m[2], valueNames())
		} else if unknownFunction.MatchString(err.Error()) {
			err = fmt.Errorf("%w; a value begins with a dot, as in {{.Host}}, and the host name of a service is its name", err)
		}
		return fmt.Errorf("%s: %w", key, err)
	}
	return nil
}

// Launch is a role for one start of one node.
type Launch struct {
	Format, Start []string          // Format is nil if the role has none
	Files         map[string][]byte // by their absolute paths
	Env           []string
}

// Render expands the templates of a role for one node.
func (r *Role) Render(v Values) (l Launch, err error) {
	expand := func(name, text string) string {
		text, wrong := expandTemplate(name, text, v)
		err = cmp.Or(err, wrong)
		return text
	}
	command := func(name, text string) []string {
		if r.image == nil {
			return shell(expand(name, text))
		}
		args, wrong := r.image.Split(expand(name, text))
		err = cmp.Or(err, wrong)
		return args
	}
	l = Launch{Format: command("format", r.Format), Start: command("start", r.Start), Files: map[string][]byte{}}
	if r.image != nil && l.Start == nil {
		l.Start = r.image.Command
	}
	for _, variable := range r.env {
		l.Env = append(l.Env, expand("environment", variable))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Files)) {
		l.Files[v.Config+"/"+name] = []byte(expand(name, r.Files[name]))
	}
	if err == nil && len(l.Start) == 0 {
		err = fmt.Errorf("start: the command is empty for %s", v.Host)
	}
	return l, err
}

var script = regexp.MustCompile(`[\n;&|]|^(exec\s|\w+=)`)

// shell returns the arguments for a command. A simple one replaces the shell, so that it gets the signal to stop.
func shell(command string) []string {
	switch command = strings.TrimSpace(command); {
	case command == "":
		return nil
	case !script.MatchString(command):
		command = "exec " + command
	}
	return []string{"/bin/sh", "-c", command}
}
