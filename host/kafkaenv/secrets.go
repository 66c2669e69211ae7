package kafkaenv

import (
	"fmt"
	"path"
	"strings"

	"trial/internal/textfile"
)

// secretsDir is where users mount key stores, and files with their passwords.
const secretsDir = "/etc/kafka/secrets"

// secretVariables name files in secretsDir. The config is the path of the file, or the password in it.
var secretVariables = []struct {
	variable, config string
	isPassword       bool
}{
	{"KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location", false},
	{"KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password", true},
	{"KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password", true},
	{"KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location", false},
	{"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password", true},
}

// readSecrets sets the configs of key stores from the files that variables name.
func (n *Node) readSecrets(env map[string]string, readFile func(string) ([]byte, error)) error {
	for _, s := range secretVariables {
		if env[s.variable] == "" {
			continue
		}
		file := path.Join(secretsDir, env[s.variable])
		if !s.isPassword {
			n.Configs[s.config] = file
			continue
		}
		data, err := readFile(file)
		if err != nil {
			// The error has no path, because people put the password itself into the variable.
			return fmt.Errorf("%s must be the name of a readable file in %s that contains the password", s.variable, secretsDir)
		}
		n.Configs[s.config] = strings.TrimRight(textfile.Text(string(data)), "\n")
	}
	return nil
}
