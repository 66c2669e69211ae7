package files

import (
	"slices"
	"testing"

	"trial/sim/service/project"
)

func TestUsersOfTheBrokers(t *testing.T) {
	const listeners = `KAFKA_LISTENERS: "SASL_PLAINTEXT://:9092", KAFKA_ADVERTISED_LISTENERS: "SASL_PLAINTEXT://k:9092", KAFKA_SASL_ENABLED_MECHANISMS: PLAIN`
	for service, want := range map[string]project.User{
		`{image: apache/kafka, environment: {` + listeners + `,
			KAFKA_LISTENER_NAME_SASL__PLAINTEXT_PLAIN_SASL_JAAS_CONFIG: 'a.PlainLoginModule required user_alice="s";'}}`: {Name: "alice", Password: "s", Scram: false},
		`{image: confluentinc/cp-kafka, volumes: ["./jaas.conf:/etc/jaas.conf"],
			environment: {` + listeners + `, KAFKA_OPTS: -Djava.security.auth.login.config=/etc/jaas.conf}}`: {Name: "bob", Password: "t", Scram: false},
		`{image: bitnami/kafka, environment: {KAFKA_CFG_LISTENERS: "SASL_PLAINTEXT://:9092", KAFKA_CLIENT_USERS: carol, KAFKA_CLIENT_PASSWORDS: u}}`: {Name: "carol", Password: "u", Scram: true},
		`{image: apache/kafka, command: [sh, -c, "kafka-configs.sh --alter --add-config 'SCRAM-SHA-512=[iterations=8192,password=v]' --entity-type users --entity-name dan;
			kafka-acls.sh --add"]}`: {Name: "dan", Password: "v", Scram: true},
		`{image: apache/kafka, command: [sh, -c, "kafka-storage.sh format --add-scram 'SCRAM-SHA-256=[name=eve,password=w]'; kafka-server-start.sh"]}`: {Name: "eve", Password: "w", Scram: true},
	} {
		p, err := load(t, project.Options{}, map[string]string{"compose.yaml": "services: {k: " + service + "}",
			"jaas.conf": `KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="t"; };`})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Contains(p.Cluster.Users, want) || len(p.Running()) > 0 {
			t.Errorf("%s: the users are %v, and %d services run", service, p.Cluster.Users, len(p.Running()))
		}
	}
}
