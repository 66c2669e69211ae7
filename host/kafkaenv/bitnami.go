package kafkaenv

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/internal/file/textfile"
)

// The directories of bitnami/kafka. That image copies the mounted configs to bitnamiConfig.
const (
	bitnamiData    = "/bitnami/kafka/data"
	bitnamiMounted = "/bitnami/kafka/config"
	bitnamiConfig  = "/opt/bitnami/kafka/config"
)

// imageData is the value of SIMRUN_DATA in Trial's image.
const imageData = "/var/lib/kafka/data"

// BitnamiProperties are the places of a server.properties for bitnami/kafka.
var BitnamiProperties = []string{bitnamiMounted + "/server.properties", bitnamiConfig + "/server.properties"}

// bitnamiVariables are the variables that only Bitnami's image has, besides those that begin with KAFKA_CFG_ or KAFKA_TLS_.
var bitnamiVariables = []string{
	clientUsers, clientPasswords, "KAFKA_INTER_BROKER_USER", "KAFKA_INTER_BROKER_PASSWORD", "KAFKA_CONTROLLER_USER", "KAFKA_CONTROLLER_PASSWORD",
	"KAFKA_CERTIFICATE_PASSWORD", "KAFKA_MOUNTED_CONF_DIR", "KAFKA_INITIAL_CONTROLLERS", "KAFKA_ENABLE_KRAFT", "KAFKA_SKIP_KRAFT_STORAGE_INIT",
	"KAFKA_CLIENT_LISTENER_NAME", "KAFKA_CLIENT_SASL_MECHANISM", "KAFKA_BROKER_USER", "KAFKA_BROKER_PASSWORD",
}

// bitnamiFromFiles are further variables whose value may be in the file that NAME_FILE names.
var bitnamiFromFiles = []string{
	"KAFKA_TLS_TYPE", "KAFKA_TLS_CLIENT_AUTH", "KAFKA_TLS_TRUSTSTORE_FILE", "KAFKA_CFG_SASL_ENABLED_MECHANISMS", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID",
}

func isBitnamiConfig(name string) bool { return strings.HasPrefix(name, bitnamiPrefix) }

func isBitnamiVariable(name string) bool {
	return strings.HasPrefix(name, "KAFKA_TLS_") || slices.Contains(bitnamiVariables, strings.TrimSuffix(name, "_FILE"))
}

// bitnami applies the rules of bitnami/kafka to a node (libkafka.sh, kafka-env.sh). They only add defaults.
type bitnami struct {
	*Node
	env      map[string]string
	readFile func(string) ([]byte, error)
	used     bool // the variables were written for that image
}

// newBitnami also replaces each variable NAME_FILE in env by NAME with the content of the file.
func newBitnami(n *Node, env map[string]string, readFile func(string) ([]byte, error)) *bitnami {
	b := &bitnami{Node: n, env: env, readFile: readFile}
	b.used = b.hasVariable(isBitnamiConfig) || b.hasVariable(isBitnamiVariable)
	for _, name := range slices.Concat(bitnamiVariables, bitnamiFromFiles) {
		file := env[name+"_FILE"]
		if file == "" {
			continue
		}
		delete(env, name+"_FILE")
		if data, err := readFile(file); err != nil {
			n.warn("%s_FILE is not used: it names no readable file", name)
		} else if text, err := textfile.CheckedText(string(data)); err != nil {
			n.warn("%s_FILE is not used: %v", name, err)
		} else {
			env[name] = strings.TrimRight(text, "\n")
		}
	}
	return b
}

func (b *bitnami) hasVariable(match func(name string) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(b.env)), match)
}

func (b *bitnami) exists(file string) bool {
	_, err := b.readFile(file)
	return err == nil
}

// find returns the path of a file in the directories for configs, or "".
func (b *bitnami) find(name string) string {
	for _, dir := range []string{cmp.Or(b.env["KAFKA_MOUNTED_CONF_DIR"], bitnamiMounted), bitnamiConfig} {
		if file := path.Join(dir, name); b.exists(file) {
			return file
		}
	}
	return ""
}

// dataDir returns the default of log.dirs. Bitnami's directory replaces that of Trial's image if a volume or data is there.
func (b *bitnami) dataDir(dir string) string {
	if dir != "" && dir != imageData || b.get("log.dirs")+b.get("log.dir") != "" || !b.exists(bitnamiData+"/meta.properties") && !b.inVolume(bitnamiData) {
		return dir
	}
	if b.exists(imageData + "/meta.properties") {
		b.warn("%s is not used, because %s has data; log.dirs chooses the directory", bitnamiData, imageData)
		return dir
	}
	return bitnamiData
}

// inVolume reports whether a directory or one of its parents, other than the root, is a mount point.
func (b *bitnami) inVolume(dir string) bool {
	mounts, _ := b.readFile("/proc/self/mountinfo") // other systems have no such volumes
	for line := range strings.Lines(string(mounts)) {
		if f := strings.Fields(line); len(f) > 4 && strings.HasPrefix(dir+"/", f[4]+"/") {
			return true
		}
	}
	return false
}

// completeCluster sets the defaults for internal topics and for the quorum.
func (b *bitnami) completeCluster() {
	if b.hasVariable(isBitnamiConfig) {
		b.useOneReplica() // as in the server.properties of Bitnami's image
	}
	// Several initial controllers, each ID@HOST:PORT:DIRECTORY, become a static quorum.
	if list := configs.List(b.env["KAFKA_INITIAL_CONTROLLERS"]); len(list) > 1 {
		for i, entry := range list {
			list[i] = entry[:max(strings.LastIndexByte(entry, ':'), 0)]
		}
		b.setDefault(voters, strings.Join(list, ","))
	}
}

// secure sets the configs for TLS and SASL.
func (b *bitnami) secure() error {
	b.restoreListenerNames()
	if err := b.useCertificates(); err != nil {
		return err
	}
	return b.useLogins()
}

// restoreListenerNames corrects the configs of listeners such as SASL_SSL. Bitnami's variables have no way to write an
// underscore, so that image keeps the one in SASL_SSL and SASL_PLAINTEXT.
func (b *bitnami) restoreListenerNames() {
	for _, listener := range slices.Concat(b.listenersWith("PLAINTEXT"), b.listenersWith("SSL")) {
		if !strings.Contains(listener, "SASL_") {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(b.Configs)) {
			if rest, ok := strings.CutPrefix(name, prefixOf(strings.ReplaceAll(listener, "_", "."))); ok {
				b.Configs[prefixOf(listener)+rest] = b.Configs[name]
				delete(b.Configs, name)
			}
		}
	}
}
