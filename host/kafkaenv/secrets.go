package kafkaenv

import (
	"fmt"
	"maps"
	"path"
	"strings"

	"trial/internal/file/textfile"
)

// secretsDir is where users mount key stores, and files with their passwords.
const secretsDir = "/etc/kafka/secrets"

// secret is a variable that names a file in secretsDir. Its config is the path of the file, or the password in it.
type secret struct {
	variable, config string
	isPassword       bool
}

var (
	keyStoreSecrets = []secret{
		{"KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location", false},
		{"KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password", true},
		{"KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password", true},
	}
	trustStoreSecrets = []secret{
		{"KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location", false},
		{"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password", true},
	}
)

// readSecrets sets the configs of key stores from the files that variables name. The images read these variables only if
// an advertised listener has a name that ends with SSL, and those of the trust store only with ssl.client.auth.
func (n *Node) readSecrets(env map[string]string, readFile func(string) ([]byte, error)) error {
	ssl, auth := strings.Contains(env["KAFKA_ADVERTISED_LISTENERS"], "SSL://"), env["KAFKA_SSL_CLIENT_AUTH"]
	if err := n.readStore(keyStoreSecrets, ssl, env, readFile); err != nil {
		return err
	}
	return n.readStore(trustStoreSecrets, ssl && (strings.Contains(auth, "required") || strings.Contains(auth, "requested")), env, readFile)
}

// readStore reads the variables of one store. If the images would ignore them, they may be left over. They then count
// only if all their files exist, and replace no config.
func (n *Node) readStore(secrets []secret, required bool, env map[string]string, readFile func(string) ([]byte, error)) error {
	set := map[string]string{}
	for _, s := range secrets {
		if env[s.variable] == "" {
			continue
		}
		file := path.Join(secretsDir, env[s.variable])
		data, err := readFile(file)
		switch { // messages have no path, because people put the password itself into the variable
		case err != nil && !required:
			n.warn("%s names no readable file in %s: the variables of this store are not used", s.variable, secretsDir)
			return nil
		case !s.isPassword:
			set[s.config] = file
		case err != nil:
			return fmt.Errorf("%s must be the name of a readable file in %s that contains the password", s.variable, secretsDir)
		default:
			text, err := textfile.CheckedText(string(data))
			if err != nil {
				return fmt.Errorf("the file that %s names: %w", s.variable, err)
			}
			set[s.config] = strings.TrimRight(text, "\n")
		}
	}
	if !required {
		maps.DeleteFunc(set, func(name, _ string) bool { return n.get(name) != "" })
	}
	maps.Copy(n.Configs, set)
	return nil
}
