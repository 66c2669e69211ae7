package kafkaenv

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

var bitnamiEnv = []string{
	"KAFKA_CFG_LISTENERS=CLIENT://:9092,CONTROLLER://:9093,INTERNAL://:9094", "KAFKA_CFG_INTER_BROKER_LISTENER_NAME=INTERNAL",
	"KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT",
	"KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN", "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-512",
	"KAFKA_CONTROLLER_PASSWORD=c", "KAFKA_INTER_BROKER_USER=broker", "KAFKA_INTER_BROKER_PASSWORD=i",
}

func withSASL(files table, env ...string) Container {
	return container(files, slices.Concat(bitnamiEnv, env)...)
}

func TestBitnamisUsers(t *testing.T) {
	const clientPlain = "listener.name.client.plain.sasl.jaas.config"
	c := withSASL(table{"/run/secrets/p": "a\"1;b\n"}, "KAFKA_CLIENT_USERS=alice, bob", "KAFKA_CLIENT_PASSWORDS_FILE=/run/secrets/p", jaasEnv[0])
	n := wantConfigs(t, c, table{
		enabledMechanisms: "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", "listener.name.controller.sasl.enabled.mechanisms": "PLAIN",
		clientPlain: plainModule + ` required "user_alice"="a\"1" "user_bob"="b";`,
		"listener.name.internal.scram-sha-512.sasl.jaas.config": scramModule + ` required username="broker" password="i";`,
		"listener.name.controller.plain.sasl.jaas.config":       plainModule + ` required username="controller_user" password="c" "user_controller_user"="c";`,
		"client.users": absent, "client.passwords.file": absent, "inter.broker.password": absent,
	})
	if got := fmt.Sprint(n.Credentials, n.Warnings, n.Flags); got != `[{alice a"1} {bob b} {broker i}] [] []` {
		t.Errorf("credentials, warnings and flags: %s", got)
	}

	n = wantConfigs(t, withSASL(nil), table{clientPlain: plainModule + ` required "user_user"="bitnami";`})
	if len(n.Warnings) != 1 || !strings.Contains(n.Warnings[0], "default password") {
		t.Errorf("warnings: %q", n.Warnings)
	}
	own := "KafkaServer { " + plainModule + " required user_carol=c; };"
	for name, c := range map[string]Container{
		"a config":      withSASL(nil, "KAFKA_CFG_LISTENER_NAME_CLIENT_PLAIN_SASL_JAAS_CONFIG=own", jaasEnv[0]),
		"a file":        withSASL(table{"/jaas.conf": own}, jaasEnv[0]),
		"a mounted one": withSASL(table{"/opt/bitnami/kafka/config/kafka_jaas.conf": own}),
		"SIMRUN_USERS":  withSASL(nil, "SIMRUN_USERS=carol:c"),
	} {
		if n := wantConfigs(t, c, table{}); strings.Contains(fmt.Sprint(n.Configs, n.Credentials), defaultPassword) {
			t.Errorf("the default user exists beside those of %s", name)
		}
	}
	for want, env := range map[string]string{"has 1 names": "KAFKA_CLIENT_PASSWORDS=hunter2,b", "names a JAAS file": jaasEnv[0]} {
		if _, err := Translate(withSASL(nil, env)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestBitnamisNamesOfListeners(t *testing.T) {
	wantConfigs(t, container(nil, "KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:1", "KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=own"),
		table{"listener.name.sasl_plaintext.plain.sasl.jaas.config": "own", "listener.name.sasl.plaintext.plain.sasl.jaas.config": absent})
}

func TestBitnamisCertificates(t *testing.T) {
	const mounted, copied, listener = "/bitnami/kafka/config/certs/", "/opt/bitnami/kafka/config/certs/", "KAFKA_CFG_LISTENERS=SSL://:1"
	wantConfigs(t, container(table{mounted + "kafka.keystore.jks": "", copied + "kafka.truststore.jks": ""}, listener, "KAFKA_CERTIFICATE_PASSWORD=p",
		"KAFKA_TLS_SSL_CLIENT_AUTH=none", "KAFKA_CFG_SSL_KEY_PASSWORD=k"), table{
		"ssl.keystore.location": mounted + "kafka.keystore.jks", "ssl.truststore.location": copied + "kafka.truststore.jks", "ssl.keystore.password": "p",
		"ssl.truststore.password": "p", "ssl.key.password": "k", clientAuth: "required", "listener.name.ssl.ssl.client.auth": "none", "tls.ssl.client.auth": absent,
	})
	wantConfigs(t, container(table{copied + "kafka.keystore.pem": "chain", copied + "kafka.keystore.key": "key"}, listener, "KAFKA_TLS_TYPE=PEM",
		"KAFKA_TLS_TRUSTSTORE_FILE=/ca.pem", "KAFKA_TLS_CLIENT_AUTH=requested"), table{
		"ssl.keystore.certificate.chain": "chain", "ssl.keystore.key": "key", "ssl.truststore.location": "/ca.pem", "ssl.truststore.type": "PEM",
		"ssl.key.password": absent, clientAuth: "requested",
	})
	wantConfigs(t, container(table{mounted + "own.p12": ""}, listener, "KAFKA_CFG_SSL_KEYSTORE_LOCATION="+copied+"own.p12"),
		table{"ssl.keystore.location": mounted + "own.p12", clientAuth: absent})
	if _, err := Translate(container(nil, listener)); err == nil || !strings.Contains(err.Error(), "mount kafka.keystore.jks") {
		t.Errorf("without certificates: %v", err)
	}
}

func TestBitnamisVolume(t *testing.T) {
	mount := func(dir string) table {
		return table{"/proc/self/mountinfo": "1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 /volumes/x " + dir + " rw - ext4 /dev/sda1 rw\n"}
	}
	used := mount("/bitnami")
	used[imageData+"/meta.properties"] = ""
	for _, x := range []struct {
		files     table
		dir, want string
	}{
		{mount("/bitnami"), imageData, bitnamiData}, {mount("/bitnami/kafka"), "", bitnamiData}, {table{bitnamiData + "/meta.properties": ""}, imageData, bitnamiData},
		{mount("/bitnami/kafka/config"), imageData, imageData}, {mount("/bit"), imageData, imageData}, {mount("/bitnami"), "/own", "/own"}, {used, imageData, imageData},
	} {
		wantConfigs(t, container(x.files, "KAFKA_CFG_NODE_ID=0", "SIMRUN_DATA="+x.dir), table{"log.dirs": x.want})
	}
}

func TestBitnamisInitialControllers(t *testing.T) {
	wantConfigs(t, container(nil, "KAFKA_CFG_PROCESS_ROLES=controller", "KAFKA_INITIAL_CONTROLLERS=0@a:9093:bcdefghijklmnopqrstuvw,1@b:9093:cdefghijklmnopqrstuvwx"),
		table{voters: "0@a:9093,1@b:9093"})
}
