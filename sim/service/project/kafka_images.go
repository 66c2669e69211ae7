package project

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/host/kafkaenv"
	"trial/host/serve"
)

// image is what the name of an image of Kafka or ZooKeeper says.
type image struct {
	kafka, zooKeeper bool
	version          string   // of Apache Kafka; "" if the tag does not say
	data             []string // its default directories; nil if the image is unknown
	declares         bool     // they are anonymous volumes, which hide a mount of their parent
	byHostname       bool     // the data is in a directory with the name of the container
	shipped          bool     // see kafkaenv.Written
}

// images has the first match for a name without its tag.
var images = []struct {
	name *regexp.Regexp
	image
}{
	{regexp.MustCompile(`confluentinc/(cp-(enterprise-)?kafka|cp-server|confluent-local)$`), image{kafka: true, data: []string{"/var/lib/kafka/data"}, declares: true}},
	{regexp.MustCompile(`bitnami\w*/kafka$`), image{kafka: true, data: []string{"/bitnami/kafka/data"}, shipped: true}},
	{regexp.MustCompile(`wurstmeister/kafka$`), image{kafka: true, data: []string{"/kafka"}, byHostname: true, shipped: true}},
	{regexp.MustCompile(`apache/kafka(-native)?$`), image{kafka: true, data: []string{"/tmp/kafka-logs"}}},
	{regexp.MustCompile(`(^|/)kafka$`), image{kafka: true}},
	{regexp.MustCompile(`cp-zookeeper$`), image{zooKeeper: true, data: []string{"/var/lib/zookeeper/data", "/var/lib/zookeeper/log"}, declares: true}},
	{regexp.MustCompile(`bitnami\w*/zookeeper$`), image{zooKeeper: true, data: []string{"/bitnami/zookeeper/data"}}},
	{regexp.MustCompile(`(^|library/)zookeeper$`), image{zooKeeper: true, data: []string{"/data", "/datalog"}}},
	{regexp.MustCompile(`zookeeper$`), image{zooKeeper: true}},
}

// releaseInTag matches tags such as 3.4, 2.13-2.8.1 and 3.4.1-debian-11-r0.
var releaseInTag = regexp.MustCompile(`^(?:2\.1[1-3]-)?(\d+\.\d+(?:\.\d+)*)`)

// confluentReleases has the release of Apache Kafka in Confluent Platform N.0. The minor versions count on from there.
var confluentReleases = map[int][2]int{4: {1, 0}, 5: {2, 0}, 6: {2, 6}, 7: {3, 0}, 8: {4, 0}}

func imageOf(name string) (im image) {
	name, _, _ = strings.Cut(name, "@")
	_, tag, _ := strings.Cut(path.Base(name), ":")
	for _, known := range images {
		if known.name.MatchString(strings.TrimSuffix(name, ":"+tag)) {
			im = known.image
			break
		}
	}
	var major, minor int
	if m := releaseInTag.FindStringSubmatch(tag); m == nil || im.data == nil {
		return im
	} else if !strings.Contains(name, "confluentinc/") {
		im.version = m[1]
	} else if _, err := fmt.Sscanf(tag, "%d.%d", &major, &minor); err == nil && confluentReleases[major][0] > 0 {
		im.version = fmt.Sprintf("%d.%d", confluentReleases[major][0], confluentReleases[major][1]+minor)
	}
	return im
}

// zooKeeperDirs returns the directories for the snapshots and the log of a ZooKeeper server.
func (im image) zooKeeperDirs(env map[string]string) []string {
	dirs := append(slices.Clone(im.data), "", "")
	dirs[0], dirs[1] = cmp.Or(env["ZOO_DATA_DIR"], dirs[0]), cmp.Or(env["ZOO_DATA_LOG_DIR"], dirs[1])
	return slices.DeleteFunc(dirs, func(dir string) bool { return dir == "" })
}

// node is what the image, the variables and the command of a service say about Kafka.
type node struct {
	*kafkaenv.Node
	image
	// runs says that it is a broker, a controller or a server of ZooKeeper. Services that create topics or run a client often have
	// the image of a broker, too.
	runs bool
}

var startsBroker = regexp.MustCompile(`kafka-server-start|start-kafka|docker/run|kafka/run\.sh`)

// asNode returns the image even with an error.
func (s *Service) asNode() (n node, err error) {
	n.image = imageOf(s.Image)
	n.Node, err = kafkaenv.Written(s.Env(), n.shipped)
	if err != nil {
		return n, err
	}
	listens := n.Configs["listeners"]+n.Configs["advertised.listeners"]+n.Configs["advertised.host.name"] != ""
	n.runs = n.zooKeeper || listens || n.kafka && (s.script() == "" || startsBroker.MatchString(s.script()))
	return n, nil
}

// topics returns those of KAFKA_CREATE_TOPICS.
func (n node) topics() (list []serve.Topic, err error) {
	for _, f := range n.Flags {
		if f.Name != "topic" {
			continue
		}
		t, err := serve.ParseTopic(f.Value)
		if err != nil {
			return nil, err
		}
		list = append(list, t)
	}
	return list, nil
}

// quorumOf returns the controllers or the servers of ZooKeeper in the configs of a node.
func quorumOf(written map[string]string) []string {
	return configs.List(cmp.Or(written["zookeeper.connect"], written["controller.quorum.voters"]))
}

// separate reports whether two quorums are known and have no server in common.
func separate(a, b []string) bool {
	return len(a) > 0 && len(b) > 0 && !slices.ContainsFunc(a, func(server string) bool { return slices.Contains(b, server) })
}
