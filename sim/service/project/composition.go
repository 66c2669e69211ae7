package project

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/host/serve"
	"trial/internal/data/xslices"
	"trial/internal/file/textfile"
	"trial/internal/file/yamlfile"
	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

var composeKey, resourceKey = regexp.MustCompile(`(?m)^(services|include):`), regexp.MustCompile(`(?m)^apiVersion:`)

// IsCompose tells a Compose file from one of Strimzi.
func IsCompose(f strimzi.File) bool {
	if len(f.Data) > yamlfile.MostBytes {
		return false
	}
	text := textfile.Text(string(f.Data))
	return composeKey.MatchString(text) && !resourceKey.MatchString(text)
}

// ReadCluster returns the brokers of a Compose file as they are written, with those of all profiles. What can change a verdict and
// is not read is an assumption or an error. env has the variables of the shell and of .env.
func ReadCluster(f strimzi.File, env map[string]string) (*strimzi.Cluster, error) {
	doc, err := yamlfile.Parse(string(f.Data))
	if err != nil {
		return nil, err
	}
	hideUnusedKeys(doc)
	var unset []string
	o := Options{Files: []File{{f.Name, doc}}, Env: env, Profiles: []string{"*"}, lenient: true}
	model, err := o.load(func(name string, _ bool) { unset = xslices.AppendNew(unset, name) })
	if err != nil {
		return nil, err
	}
	for name, config := range model.Services {
		if n, _ := (&Service{ServiceConfig: config}).asNode(); !n.runs { // its files need not exist
			config.EnvFiles = nil
			model.Services[name] = config
		}
	}
	model, err = model.WithServicesEnvironmentResolved(true)
	if err != nil {
		return nil, err
	}
	x, err := compositionOf(model)
	if err != nil {
		return nil, err
	}
	if x.Name == defaultName {
		x.Name = strings.TrimSuffix(filepath.Base(f.Name), filepath.Ext(f.Name))
	}
	if unset != nil {
		x.Notes = []string{"not set in the shell or in .env: " + strings.Join(slices.Sorted(slices.Values(unset)), ", ")}
	}
	return x.Cluster()
}

// usedKeys are those that a cluster or a script for its topics depends on.
var usedKeys = strings.Fields(`<< extends image hostname scale environment env_file volumes stop_grace_period deploy
	command entrypoint working_dir configs secrets`)

const hiddenKey = "x-unused-"

// hideUnusedKeys makes extensions of the other keys of services. So compose-go neither refuses their values, such as a port from a
// variable that is not set, nor drops a key that it does not know. It would also refuse a service without a value.
func hideUnusedKeys(doc *yaml.Node) {
	var file struct{ Services yaml.Node }
	_ = doc.Decode(&file) // compose-go reports a wrong file
	for n, service := range file.Services.Content {
		if n%2 == 0 || file.Services.Content[n-1].Value == "<<" {
			continue
		}
		if service.ShortTag() == "!!null" {
			*service = yaml.Node{Kind: yaml.MappingNode}
		}
		for i := 0; service.Kind == yaml.MappingNode && i < len(service.Content); i += 2 {
			if key := service.Content[i]; !slices.Contains(usedKeys, key.Value) && !strings.HasPrefix(key.Value, "x-") {
				key.Value = hiddenKey + key.Value
			}
		}
	}
}

func compositionOf(model *types.Project) (*strimzi.Composition, error) {
	x := &strimzi.Composition{Name: model.Name}
	for _, name := range model.ServiceNames() {
		s := &Service{ServiceConfig: model.Services[name]}
		s.Files, s.Texts = filesOf(model, s), textsOf(model, s)
		n, err := s.asNode()
		if err == nil {
			err = s.addTopicsTo(x, n)
		}
		if err == nil && n.runs {
			err = s.addNodeTo(x, n)
		}
		if err != nil {
			return nil, fmt.Errorf("service %s: %w", name, err)
		}
	}
	return x, nil
}

// addTopicsTo adds the topics that the variables and the command of a service create.
func (s *Service) addTopicsTo(x *strimzi.Composition, n node) error {
	topics, err := n.topics()
	effect := interpret(s)
	valid := xslices.Filter(effect.topics, func(t serve.Topic) bool {
		_, err := serve.ParseTopic(t.Name)
		return err == nil
	})
	creates := len(effect.topics) > 0 || strings.Contains(s.script(), "kafka-topics") && strings.Contains(s.script(), "--create")
	followed := effect.complete && !effect.setsACLs && effect.users == nil && len(valid) > 0 && len(valid) == len(effect.topics)
	if creates && !followed && !n.runs { // the command of a node is always named
		x.Unread = append(x.Unread, s.Name+".command")
	}
	for _, from := range append(topics, valid...) {
		t := plan.Topic{Name: from.Name, Partitions: int32(min(from.Partitions, math.MaxInt32)), Replicas: int32(min(from.Replicas, math.MaxInt32))}
		for _, key := range slices.Sorted(maps.Keys(from.Configs)) {
			t.Configs = append(t.Configs, plan.Setting{Key: key, Value: from.Configs[key]})
		}
		x.Topics = append(x.Topics, t)
	}
	return err
}

// addNodeTo adds a broker, a controller or a server of ZooKeeper.
func (s *Service) addNodeTo(x *strimzi.Composition, n node) error {
	node := strimzi.Service{Name: s.Name, Roles: plan.ControllerOnly, Replicas: s.GetScale(), Grace: 10 * clock.Second}
	if s.StopGracePeriod != nil {
		node.Grace = clock.Duration(*s.StopGracePeriod)
	}
	if node.Replicas < 0 || node.Grace < 0 {
		return errors.New("deploy.replicas, scale and stop_grace_period cannot be negative")
	}
	if n.zooKeeper {
		node.Storage = []string{s.storage(n.image, n.zooKeeperDirs(s.Env())...)}
	} else {
		err := s.readKafka(&node, n)
		if err != nil {
			return err
		}
		x.Version = cmp.Or(x.Version, n.version)
		if n.version != x.Version || n.data == nil {
			x.Unread = append(x.Unread, s.Name+".image")
		}
	}
	zooKeeper := n.zooKeeper || n.ZooKeeper
	for _, other := range x.Services {
		if zooKeeper != x.ZooKeeper {
			return fmt.Errorf("it and %s differ: one uses ZooKeeper and the other KRaft; the file must have one cluster", other.Name)
		} else if separate(quorumOf(node.Configs), quorumOf(other.Configs)) {
			return fmt.Errorf("it and %s connect to different servers for their metadata; the file must have one cluster", other.Name)
		}
	}
	x.ZooKeeper, x.Services, x.Unread = zooKeeper, append(x.Services, node), append(x.Unread, s.unreadOfNode()...)
	return nil
}

// readKafka reads the roles, configs and volumes of a broker or controller.
func (s *Service) readKafka(node *strimzi.Service, n node) error {
	if slices.ContainsFunc(s.Volumes, func(v volume) bool { return path.Base(v.Target) == "server.properties" }) {
		return errors.New("a mounted server.properties is not read; write its configs as variables")
	}
	maps.DeleteFunc(n.Configs, func(_, value string) bool { return value == "" })
	node.Configs = n.Configs
	switch roles := strings.Join(slices.Sorted(slices.Values(configs.List(n.Configs["process.roles"]))), ","); {
	case n.ZooKeeper || roles == "broker":
		node.Roles = plan.BrokerOnly
	case roles == "" || roles == "broker,controller":
		node.Roles = plan.BothRoles
	case roles != "controller":
		return fmt.Errorf("process.roles is %q; write broker, controller or both", roles)
	}
	dirs := configs.List(cmp.Or(n.Configs["log.dirs"], n.Configs["log.dir"]))
	for _, dir := range dirs {
		node.Storage = append(node.Storage, s.storage(n.image, dir))
	}
	if len(dirs) == 0 && n.byHostname && s.Hostname == "" {
		node.Storage = []string{plan.Ephemeral}
	} else if len(dirs) == 0 {
		node.Storage = []string{s.storage(n.image, n.data...)}
	}
	return nil
}

type volume = types.ServiceVolumeConfig

// storage returns whether a new container has the data in all directories. Without any, one mount is enough.
func (s *Service) storage(im image, dirs ...string) string {
	mounts := slices.Clone(s.Volumes)
	if im.declares {
		for _, dir := range im.data {
			mounts = append(mounts, volume{Target: dir})
		}
	}
	lost := func(dir string) bool {
		var deepest volume
		for _, m := range mounts {
			m.Target = path.Clean(m.Target)
			if strings.HasPrefix(dir+"/", m.Target+"/") && len(m.Target) > len(deepest.Target) {
				deepest = m
			}
		}
		return deepest.Source == ""
	}
	if slices.ContainsFunc(dirs, lost) || !slices.ContainsFunc(mounts, func(m volume) bool { return m.Source != "" && !isSocket(m.Target) }) {
		return plan.Ephemeral
	}
	return plan.Persistent
}

// neutralKeys are read, or cannot change a verdict about a cluster beyond the assumptions that every file has.
var neutralKeys = strings.Fields(`name image hostname scale environment env_file volumes stop_grace_period deploy
	container_name ports expose networks links depends_on healthcheck labels logging restart user platform extra_hosts`)

// unreadOfNode returns the keys of a node's service that may change a verdict.
func (s *Service) unreadOfNode() []string {
	keys := keysOf("", s.ServiceConfig)
	for _, name := range slices.Sorted(maps.Keys(s.Extensions)) {
		if key, hidden := strings.CutPrefix(name, hiddenKey); hidden {
			keys = append(keys, key)
		}
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(neutralKeys, key) })
	if slices.ContainsFunc(keysOf("", s.Deploy), func(key string) bool { return key != "replicas" }) {
		keys = append(keys, "deploy")
	}
	if slices.ContainsFunc(s.Volumes, func(v volume) bool { return strings.Contains(v.Target, "/conf") }) {
		keys = append(keys, "volumes")
	}
	for _, key := range slices.Sorted(maps.Keys(s.Environment)) {
		if strings.HasSuffix(key, "_OPTS") || strings.HasSuffix(key, "_COMMAND") {
			keys = append(keys, key)
		}
	}
	return xslices.Map(keys, func(key string) string { return s.Name + "." + key })
}
