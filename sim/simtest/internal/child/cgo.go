package child

import (
	"os"
	"path/filepath"
	"strings"
)

const cClientText = "simtest.Live cannot run confluent-kafka-go or another client that uses librdkafka through cgo: " +
	"C code has threads, sockets and a clock of its own, outside the simulation. " +
	"Build the service as a program and start it with LiveCluster.Program, or use franz-go, sarama or kafka-go"

// librdkafkaClients returns the number of open clients of librdkafka in this process, by the name of their main
// thread. It is zero on other systems than Linux. There, only the watchdog of the bubble finds such a client, when it
// waits in C.
func librdkafkaClients() (n int) {
	threads, _ := filepath.Glob("/proc/self/task/*/comm")
	for _, file := range threads {
		if name, _ := os.ReadFile(file); strings.TrimSpace(string(name)) == "rdk:main" {
			n++
		}
	}
	return n
}
