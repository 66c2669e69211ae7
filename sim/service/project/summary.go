package project

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"trial/host/serve"
	"trial/internal/data/xslices"
)

// Line is a line of a summary.
type Line struct {
	Label string
	Items []string
}

// Summary says what has become of the services that do not run, and which keys have no effect. A line may have no items.
func (p *Project) Summary() []Line {
	names := func(roles ...Role) []string {
		return xslices.Map(p.With(roles...), func(s *Service) string { return s.Name })
	}
	var configs []string
	for _, key := range slices.Sorted(maps.Keys(p.Cluster.Configs)) {
		configs = append(configs, key+"="+p.Cluster.Configs[key])
	}
	return []Line{
		{"replaced by the simulated cluster", names(Broker, Controller, TopicMaker)},
		{"with the configs", configs},
		{"with the topics", xslices.Map(p.Cluster.Topics, func(t serve.Topic) string { return t.Name })},
		{"without", p.Cluster.ignored},
		{"replaced by Trial's schema registry", names(Registry)},
		{"left out as user interfaces", names(Interface)},
		{"left out as telemetry", names(Telemetry)},
		{"left out by leave_out", names(Unwanted)},
		{"left out by their profiles", p.model.DisabledServiceNames()},
		{"not simulated", p.NotSimulated()},
		{"variables that are not set", p.Unset},
	}
}

// readKeys have their effect, or have none on a program.
var readKeys = strings.Fields(`name image command entrypoint environment env_file working_dir user init volumes tmpfs configs secrets
	depends_on healthcheck restart scale stop_signal stop_grace_period ports expose networks links hostname container_name profiles extends
	labels label_file annotations logging attach develop pull_policy extra_hosts network_mode
	deploy deploy.replicas deploy.mode deploy.labels deploy.resources mem_limit mem_reservation`)

// NotSimulated returns keys, each with its services.
func (p *Project) NotSimulated() (list []string) {
	services := map[string][]string{}
	for _, s := range p.Running() {
		config := s.ServiceConfig
		config.Build = nil
		keys := slices.Concat(keysOf("", config), p.unreadOfBuild(s), keysOf("deploy.", s.Deploy))
		unread := slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(readKeys, key) })
		for _, key := range append(unread, p.unreadValues(s)...) {
			services[key] = xslices.AppendNew(services[key], s.Name)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(services)) {
		list = append(list, key+" ("+strings.Join(services[key], ", ")+")")
	}
	if len(p.model.Networks) > 1 {
		list = append(list, "network isolation")
	}
	return list
}

// keysOf returns the sorted keys that a part of a service has.
func keysOf(prefix string, config any) (keys []string) {
	var values map[string]json.RawMessage
	text, _ := json.Marshal(config) // the types of compose-go are made for it
	_ = json.Unmarshal(text, &values)
	for key, value := range values {
		if string(value) != "{}" && string(value) != "null" {
			keys = append(keys, prefix+key)
		}
	}
	return slices.Sorted(slices.Values(keys))
}

// HostAliases are the names at which containers reach the published ports.
var HostAliases = []string{"host.docker.internal", "host.containers.internal"}

// unreadValues describes the values of readKeys that have no effect.
func (p *Project) unreadValues(s *Service) (list []string) {
	add := func(applies bool, text string) {
		if applies {
			list = append(list, text)
		}
	}
	add(!slices.Contains([]string{"", "host", "bridge"}, s.NetworkMode), "network_mode")
	add(slices.ContainsFunc(s.Ports, func(p types.ServicePortConfig) bool { return p.Protocol == "udp" }), "UDP ports")
	add(!slices.Contains([]string{"", types.PullPolicyMissing, types.PullPolicyIfNotPresent, types.PullPolicyBuild}, s.PullPolicy), "pull_policy")
	add(s.Deploy != nil && !slices.Contains([]string{"", "replicated"}, s.Deploy.Mode), "deploy.mode")
	if s.Deploy != nil {
		for _, key := range keysOf("deploy.resources.limits.", s.Deploy.Resources.Limits) {
			add(key != "deploy.resources.limits.memory", key)
		}
		add(s.Deploy.Resources.Reservations != nil && len(s.Deploy.Resources.Reservations.Devices) > 0, "deploy.resources.reservations.devices")
	}
	for _, option := range s.unreadOptions {
		add(true, "the option "+option+" of tmpfs")
	}
	for host, addresses := range s.ExtraHosts {
		add(!slices.Contains(HostAliases, host) || !slices.Equal(addresses, []string{"host-gateway"}), "extra_hosts")
	}
	for _, network := range s.Networks {
		add(network != nil && network.Ipv4Address+network.Ipv6Address+network.MacAddress != "", "fixed addresses")
		for _, key := range keysOf("networks.", network) {
			add(!slices.Contains([]string{"networks.aliases", "networks.ipv4_address", "networks.ipv6_address", "networks.mac_address"}, key), key)
		}
	}
	for _, c := range s.Configs {
		add(bool(p.model.Configs[c.Source].External), "external configs")
	}
	for _, c := range s.Secrets {
		add(p.isExternal(c), "external secrets")
	}
	for _, v := range s.Volumes {
		declared := p.model.Volumes[v.Source]
		add(isSocket(v.Source), "mounted sockets")
		add(!slices.Contains([]string{types.VolumeTypeBind, types.VolumeTypeVolume, types.VolumeTypeTmpfs}, v.Type), "volumes of the type "+v.Type)
		add(v.ReadOnly && !isSocket(v.Source), "write protection of read-only volumes")
		add(v.Volume != nil && v.Volume.NoCopy, "volume.nocopy")
		add(v.Volume != nil && v.Volume.Subpath != "", "volume.subpath")
		add(bool(declared.External) || len(declared.DriverOpts) > 0 || cmp.Or(declared.Driver, "local") != "local", "the content of the volume "+v.Source)
		add(v.Type == types.VolumeTypeVolume && p.isShared(v.Source), "the sharing of the volume "+v.Source)
		add(v.Type == types.VolumeTypeBind && !v.ReadOnly && p.isShared(v.Source), "the sharing of writes to bind mounts")
	}
	return list
}

func (p *Project) isShared(source string) bool {
	machines := 0
	for _, s := range p.Running() {
		if slices.ContainsFunc(s.Volumes, func(v types.ServiceVolumeConfig) bool { return v.Source == source }) {
			machines += s.GetScale()
		}
	}
	return source != "" && machines > 1
}
