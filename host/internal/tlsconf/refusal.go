package tlsconf

import "errors"

// refusal is an error with the exception that Kafka reports for it. A client that changes configs gets Kafka's text, which
// tells nothing of the content of files. Errors at the start and log lines have the reason.
type refusal struct {
	error
	exception string
}

func (r refusal) Unwrap() error { return r.error }

// The classes of Kafka's exceptions, as they begin a text.
const (
	kafkaException       = "org.apache.kafka.common.KafkaException: "
	configException      = "org.apache.kafka.common.config.ConfigException: "
	invalidConfiguration = "org.apache.kafka.common.errors.InvalidConfigurationException: "
	handshakeException   = "javax.net.ssl.SSLHandshakeException: "
)

const kafkaNoKeyStore = configException + "Cannot remove the SSL keystore from an existing listener for which a keystore was configured."

func invalid(reason, kafka string) error {
	return refusal{errors.New(reason), invalidConfiguration + kafka}
}

// exceptionOf returns Kafka's text for an error.
func exceptionOf(err error) string {
	if r, ok := errors.AsType[refusal](err); ok {
		return r.exception
	}
	return kafkaException + err.Error()
}
