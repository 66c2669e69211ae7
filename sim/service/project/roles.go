package project

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"trial/host/serve"
	"trial/internal/data/xslices"
)

// Role says what becomes of a service.
type Role int

// The roles. Services with the first three run.
const (
	Own        Role = iota // it is on trial
	Database               // a dependency that keeps what it has acknowledged in a crash
	Server                 // a dependency that may not, with the settings of a developer
	Broker                 // Trial's brokers replace it
	Controller             // or a server of ZooKeeper
	Registry               // Trial's schema registry replaces it
	TopicMaker             // its topics and users exist from the start
	Interface              // a tool for people
	Telemetry
	Unwanted // the user leaves it out
)

// known is a row of knownImages.
type known struct {
	name *regexp.Regexp
	role Role
	port int
	// stores says that services keep their results in it.
	stores bool
}

func row(role Role, port int, names string) known {
	return known{regexp.MustCompile(`(^|/)(` + strings.Join(strings.Fields(names), "|") + `)$`), role, port, false}
}

func store(role Role, port int, names string) known {
	k := row(role, port, names)
	k.stores = true
	return k
}

// IsStore reports whether an image is that of a well-known database or object store. name stands in for an image without a public name.
func IsStore(image, name string) bool {
	s := &Service{}
	s.Image, s.Name = image, name
	k := xslices.Find(knownImages, func(k *known) bool { return k.name.MatchString(s.product()) })
	return k != nil && k.stores
}

// knownImages has the first match for the end of a name without its tag. Kafka and ZooKeeper are in kafka_images.go.
var knownImages = []known{
	row(Registry, 8081, `(cp-)?schema-registry karapace`),
	row(Interface, 0, `kafka-ui kafdrop akhq kowl kouncil (redpandadata|vectorized)/console conduktor-(console|platform) cmak kafka-manager
		cp-enterprise-control-center(-next-gen)? (kafka-topics|kafka-connect|schema-registry|debezium|swagger)-ui kafka-magic kpow(-ce)? zoonavigator
		(cp-)?ksqldb-cli pgadmin4? pgweb adminer phpmyadmin mongo-express redis-?insight redis-commander kibana opensearch-dashboards portainer(-ce)? dozzle`),
	row(Telemetry, 0, `(grafana|prom|prometheus|prometheuscommunity|jaegertracing|openzipkin|datadog)/[^/]+ grafana prometheus jaeger zipkin cadvisor
		opentelemetry-collector(-contrib)? (kafka|kafka-lag|jmx|node|redis|postgres|mongodb)[-_]exporter kminion datalust/seq aspire-dashboard apm-server metricbeat`),
	store(Database, 5432, `postgres(ql)? postgis pgvector timescaledb(-ha)? example-postgres`),
	store(Database, 3306, `mysql(-server)? mariadb percona(-server)? example-mysql`),
	store(Database, 1433, `mssql/server azure-sql-edge`),
	store(Server, 27017, `mongo(db)? mongodb-community-server`),
	store(Server, 6379, `redis(-stack|-stack-server|-cluster)? valkey keydb dragonfly`),
	store(Server, 9200, `elasticsearch opensearch`),
	store(Server, 0, `clickhouse(-server)? cassandra scylla influxdb neo4j minio seaweedfs localstack azurite dynamodb-local`),
	row(Server, 0, `memcached rabbitmq nats etcd consul vault keycloak unleash-server pgbouncer
		wiremock mockserver mailhog mailpit maildev nginx traefik haproxy envoy apicurio-registry[^/]*`),
}

var (
	tagOrDigest = regexp.MustCompile(`(:[^/:@]*)?(@.*)?$`)
	archived    = regexp.MustCompile(`^(oci|oci-archive|docker-archive):`)
	redpanda    = regexp.MustCompile(`(^|/)redpanda$`)
	// namesKafka matches what users call a broker whose image is not known.
	namesKafka = regexp.MustCompile(`(^|[-_.])(kafka|broker|kraft|controller)[-_]?\d*$`)
)

// product returns the name of the image without its tag. That of the service stands in if the image has no public name.
func (s *Service) product() string {
	if s.Image == "" || archived.MatchString(s.Image) {
		return s.Name
	}
	return tagOrDigest.ReplaceAllString(s.Image, "")
}

// assignRole sets the role of a service, and adds its part to the cluster.
func (p *Project) assignRole(s *Service, o Options) error {
	if slices.Contains(o.LeaveOut, s.Name) || s.GetScale() == 0 {
		s.Role = Unwanted
		return nil
	}
	kept := slices.Contains(o.Keep, s.Name)
	if i := slices.IndexFunc(knownImages, func(k known) bool { return k.name.MatchString(s.product()) }); i >= 0 {
		p.assignKnown(s, knownImages[i], kept)
		return nil
	}
	script := s.script()
	c, err := s.asNode()
	if err != nil && c.kafka {
		return err
	}
	isRedpanda := redpanda.MatchString(s.product())
	effect := interpret(s)
	slices.SortFunc(effect.topics, func(a, b serve.Topic) int { return strings.Compare(a.Name, b.Name) })
	p.Cluster.Users = append(p.Cluster.Users, effect.users...)
	if effect.setsACLs {
		p.Cluster.ignored = xslices.AppendNew(p.Cluster.ignored, "ACLs")
	}
	switch onlyTopics := effect.complete && (c.kafka || len(effect.topics) > 0); {
	case c.zooKeeper || c.kafka && strings.Contains(script, "zookeeper-server-start"):
		s.Role = Controller
	case onlyTopics && kept:
	case onlyTopics && len(effect.topics)+len(effect.users) == 0 && !effect.setsACLs:
		s.Role = Interface
	case onlyTopics:
		s.Role = TopicMaker
		p.Cluster.addTopics(effect.topics...)
	case isRedpanda && (script == "" || slices.Contains(strings.Fields(script), "start")):
		s.Role = Broker
		p.Cluster.addRedpanda(s, script)
	// An application can have the variables of a broker from a shared env_file.
	case c.runs && (c.kafka || namesKafka.MatchString(s.Name) || namesKafka.MatchString(s.product())):
		p.Cluster.addTopics(effect.topics...)
		return p.Cluster.addNode(s, c)
	}
	return nil
}

func (p *Project) assignKnown(s *Service, k known, kept bool) {
	s.Role = k.role
	if k.role == Database && s.mayKeepDataInMemory() {
		s.Role = Server
	}
	switch {
	case k.role == Database || k.role == Server:
		if !runsClient.MatchString(s.script()) {
			s.Port = cmp.Or(s.Port, k.port)
		} else if s.Port == 0 {
			s.Role = Own
		}
	case kept:
		s.Role = Server
	case k.role == Registry:
		ports := []uint16{uint16(k.port), uint16(s.Port)}
		for _, l := range listeners(s.Env()["SCHEMA_REGISTRY_LISTENERS"]) {
			ports = append(ports, l.port)
		}
		p.Cluster.RegistryPorts = append(p.Cluster.RegistryPorts, ports...)
	}
}

// runsClient matches the commands of jobs that have the image of a server for its client.
var runsClient = regexp.MustCompile(`(^|\s)(psql|pg_restore|mysql|mongo|mongosh|mongoimport|mongorestore|redis-cli|cqlsh|\S*sqlcmd)\s`)
