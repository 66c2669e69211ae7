package kafkaenv

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/internal/file/textfile"
)

const clientAuth = "ssl.client.auth"

// useCertificates sets the configs for TLS from the files in the directory certs.
func (b *bitnami) useCertificates() error {
	encrypted := b.listenersWith("SSL")
	if len(encrypted) == 0 {
		return nil
	}
	hasKey := b.env["SIMRUN_TLS"] != ""
	for _, name := range slices.Sorted(maps.Keys(b.Configs)) {
		hasKey = hasKey || strings.HasSuffix(name, "ssl.keystore.location") || strings.HasSuffix(name, "ssl.keystore.key")
		if copied, ok := strings.CutPrefix(b.get(name), bitnamiConfig+"/"); ok && strings.HasSuffix(name, ".location") {
			b.Configs[name] = cmp.Or(b.find(copied), b.Configs[name])
		}
	}
	for _, listener := range encrypted {
		b.setDefault(prefixOf(listener)+clientAuth, b.env["KAFKA_TLS_"+listener+"_CLIENT_AUTH"])
	}
	b.setDefault(clientAuth, b.env["KAFKA_TLS_CLIENT_AUTH"])

	format := strings.ToUpper(cmp.Or(b.env["KAFKA_TLS_TYPE"], "JKS"))
	if format != "JKS" && format != "PEM" {
		return fmt.Errorf("KAFKA_TLS_TYPE is %q: write JKS or PEM", format)
	}
	ending := "." + strings.ToLower(format)
	keyStore, key := b.find("certs/kafka.keystore"+ending), b.find("certs/kafka.keystore.key")
	trustStore := cmp.Or(b.env["KAFKA_TLS_TRUSTSTORE_FILE"], b.find("certs/kafka.truststore"+ending))
	if keyStore == "" || trustStore == "" || format == "PEM" && key == "" {
		if hasKey {
			return nil
		}
		return fmt.Errorf("the listener %s uses TLS: mount kafka.keystore.jks and kafka.truststore.jks in %s/certs, "+
			"or with KAFKA_TLS_TYPE=PEM kafka.keystore.pem, kafka.keystore.key and kafka.truststore.pem", encrypted[0], bitnamiMounted)
	}
	password := b.env["KAFKA_CERTIFICATE_PASSWORD"]
	b.setDefault(clientAuth, "required")
	b.setDefault("ssl.keystore.type", format)
	b.setDefault("ssl.truststore.type", format)
	b.setDefault("ssl.key.password", password)
	if b.get("ssl.truststore.certificates") == "" {
		b.setDefault("ssl.truststore.location", trustStore)
	}
	if format == "JKS" {
		b.setDefault("ssl.keystore.location", keyStore)
		b.setDefault("ssl.keystore.password", password)
		b.setDefault("ssl.truststore.password", password)
	} else if b.get("ssl.keystore.location") == "" {
		b.setDefault("ssl.keystore.certificate.chain", b.text(keyStore))
		b.setDefault("ssl.keystore.key", b.text(key))
	}
	return nil
}

// text returns the content of a file that find has found.
func (b *bitnami) text(file string) string {
	data, _ := b.readFile(file)
	return textfile.Text(string(data))
}
