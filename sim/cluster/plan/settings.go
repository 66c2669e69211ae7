package plan

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"trial/engine"
	"trial/engine/kafka"
)

// BrokerSettings returns the broker configs as a map.
func (p *Plan) BrokerSettings() map[string]string {
	m := make(map[string]string, len(p.Settings))
	for _, s := range p.Settings {
		m[s.Key] = s.Value
	}
	p.addAuthorizer(m)
	return m
}

func (p *Plan) validateSettings() error {
	settings := p.checkedSettings()
	if err := errors.Join(kafka.Validate(settings), kafka.OnlySettings(p.BrokerSettings())); err != nil || p.Engine != nil {
		return err
	}
	for id := int32(1); id <= p.Brokers; id++ {
		node, cfg := p.Node(id), p.BrokerConfig(id, settings)
		_, err := cfg.Directories(node.NumVolumes())
		if id == p.Voters()[0] && !p.Secured() { // the nodes of a secured plan log in as its super user
			err = errors.Join(err, cfg.Validate())
		}
		if err != nil {
			return fmt.Errorf("broker %s refuses to start: %w", NodeName(id), err)
		}
	}
	return nil
}

// ClusterID is the id of every simulated cluster.
const ClusterID = "trialtrialtrialtrialtw" // 22 characters of base64, as Kafka requires

// BrokerConfig returns the configuration of a node, without its users and logins.
func (p *Plan) BrokerConfig(id int32, settings map[string]string) kafka.Config {
	node, elr := p.Node(id), int16(0)
	if p.ELR {
		elr = 1
	}
	cfg := kafka.Config{
		NodeID: id, ClusterID: ClusterID, ControllerOnly: node.Roles == ControllerOnly, Rack: node.Rack,
		Settings: settings, Mutant: p.Mutant, Release: p.Release(), Features: map[string]int16{ELRFeature: elr, TxnFeature: int16(p.Txn)},
		Listeners: kafka.Listeners{Client: BrokerAddr(p.Engine, id), Controller: ControllerAddr(p.Engine, id)},
	}
	for _, id := range p.Voters() {
		v := kafka.Voter{ID: id, Addr: ControllerAddr(p.Engine, id)}
		if p.KRaft > 0 {
			v.DirectoryID = engine.NewStream(p.Seed, "world/directories/"+strconv.Itoa(int(id))).UUID()
		}
		cfg.Voters = append(cfg.Voters, v)
	}
	return cfg
}

// The configs of compacted topics that checkers use.
const (
	CleanupPolicy    = "cleanup.policy"
	DeleteRetention  = "delete.retention.ms"
	MinCompactionLag = "min.compaction.lag.ms"
)

// The configs that have the same name for topics and for brokers.
const (
	MinISR          = "min.insync.replicas"
	UncleanElection = "unclean.leader.election.enable"
)

// RequestMaxBytes limits the size of a request. A broker closes the connection of a larger one, without a response.
const RequestMaxBytes = "socket.request.max.bytes"

// MinISR returns min.insync.replicas of a topic, which may be an internal one.
func (p *Plan) MinISR(topic string) int {
	t := &Topic{Name: topic}
	named := func(x Topic) bool { return x.Name == topic }
	if i := slices.IndexFunc(p.Topics, named); i >= 0 {
		t = &p.Topics[i]
	} else if internal := p.InternalTopics(); slices.ContainsFunc(internal, named) {
		t = &internal[slices.IndexFunc(internal, named)]
	}
	return int(p.number(t, MinISR, 1))
}

// TxnFeature is the feature that defines how producers start and end transactions (KIP-890).
const TxnFeature = "transaction.version"

// ELRFeature is the feature that enables eligible leader replicas (KIP-966). New clusters have it since Kafka 4.1.
const ELRFeature = "eligible.leader.replicas.version"

// ChangesGuarantees reports whether a config of brokers, or a feature, changes what Kafka guarantees.
func ChangesGuarantees(key string) bool {
	switch key {
	case ELRFeature, TxnFeature, UncleanElection, "log.flush.interval.messages":
		return true
	case "producer.id.expiration.ms": // a producer whose id expires while it still retries writes duplicates
		return true
	}
	return false
}

// SettingOr returns the number in a broker config, or def if it is not set.
func (p *Plan) SettingOr(key string, def int64) int64 {
	if n, err := strconv.ParseInt(p.Setting(key), 10, 64); err == nil {
		return n
	}
	return def
}

// number returns the number in a topic config, see Config, or def if it is not set.
func (p *Plan) number(t *Topic, key string, def int64) int64 {
	if n, err := strconv.ParseInt(p.Config(t, key), 10, 64); err == nil {
		return n
	}
	return def
}
