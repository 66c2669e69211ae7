package serve_test

import (
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
)

func TestProvidersApplyAtTheStartAndNotToClients(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "alice"), "hunter2")
	placeholder := "${dir:" + dir + ":alice}"
	cfg := serve.Config{Brokers: 1, Data: t.TempDir(), Topics: []serve.Topic{{Name: "t"}}}
	cfg.UseProperties(map[string]string{
		"config.providers": "dir", "config.providers.dir.class": "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
		"listeners": "SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms": "PLAIN",
		"listener.name.sasl_plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="` + placeholder + `";`,
	})
	c := start(t, cfg)
	admin := kadm.NewClient(client(t, c, as("alice", "hunter2")))
	const name = "ssl.keystore.type"
	if got, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "listener.name.other." + name, Value: kmsg.StringPtr(placeholder)}}, 1); err != nil || got[0].Err != nil {
		t.Fatal(got, err)
	}
	stop(t, c)
	write(t, filepath.Join(dir, "alice"), "changed")
	described, err := kadm.NewClient(client(t, start(t, cfg), as("alice", "changed"))).DescribeBrokerConfigs(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, config := range described[0].Configs {
		if config.Key == "listener.name.other."+name && config.MaybeValue() == placeholder {
			return
		}
	}
	t.Error("the value of the client has changed")
}
