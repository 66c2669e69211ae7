package bench

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ownConfigs are the only configs in which the brokers differ from their defaults. They free the disk soon after a topic is deleted.
var ownConfigs = []string{"log.segment.delete.delay.ms=100", "log.initial.task.delay.ms=100"}

// startTrial starts simrun serve. It has a data directory, because without one it does not sync.
func (t *target) startTrial(ctx context.Context, controllers, set []string) error {
	args := []string{"serve", "--log-level", "warn"}
	for _, config := range slices.Concat(ownConfigs, set) {
		args = append(args, "--set", config)
	}
	if t.Processes == 1 {
		p, err := t.spawn(t.program, append(args, "--brokers", fmt.Sprint(brokers), "--listen", "127.0.0.1:0", "--data", filepath.Join(t.dir, "data"))...)
		if err != nil {
			return err
		}
		line, err := p.awaitLine(ctx, "serving ")
		t.addrs = strings.Split(line, ",")
		return err
	}
	var peers []string
	for i, addr := range t.addrs {
		_, port, _ := net.SplitHostPort(controllers[i]) // the kernel has made it
		peers = append(peers, addr+"/"+port)
	}
	for i := range brokers {
		node := fmt.Sprint(i + 1)
		if _, err := t.spawn(t.program, append(args, "--node", node, "--peers", strings.Join(peers, ","), "--data", filepath.Join(t.dir, node))...); err != nil {
			return err
		}
	}
	return t.awaitAll(ctx, "serving ")
}

var errNoKRaft = errors.New("the benchmark starts Kafka 3.3 or later; start an older one yourself, and use --bootstrap")

func (t *target) useKafka() error {
	if !t.release.Version.AtLeast(3, 3) {
		return errNoKRaft
	}
	jdk, err := t.release.JDK()
	t.Kind, t.program, t.warm = kindKafka, jdk.Java, javaWarmUp
	return err
}

// The options of the JVM that Kafka's start scripts have. The variables of those scripts replace them.
const (
	heapOptions        = "-Xmx1G -Xms1G"
	performanceOptions = "-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15"
)

// The configs of Log4j 1 and 2. Version 2 refuses the keys of version 1.
const (
	log4j1Config = "log4j.rootLogger=ERROR, out\nlog4j.appender.out=org.apache.log4j.ConsoleAppender\nlog4j.appender.out.layout=org.apache.log4j.SimpleLayout\n"
	log4j2Config = "rootLogger.level=ERROR\nrootLogger.appenderRef.out.ref=out\nappender.out.type=Console\nappender.out.name=out\n"
)

// startKafka starts three nodes of Apache Kafka, each of them a broker and a controller.
func (t *target) startKafka(ctx context.Context, controllers, set []string) error {
	logs := filepath.Join(t.dir, "log4j.properties")
	logOption, logConfig := "-Dlog4j.configuration=file:", log4j1Config
	if t.release.Log4j2 {
		logOption, logConfig = "-Dlog4j2.configurationFile=", log4j2Config
	}
	if err := os.WriteFile(logs, []byte(logConfig), 0o600); err != nil {
		return err
	}
	common := []string{logOption + logs, "-cp", strings.Join(t.release.Jars, string(os.PathListSeparator))}
	var voters, files []string
	for i, addr := range controllers {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addr))
	}
	id := [16]byte{} // with a zero first byte it does not look like a flag
	rand.Read(id[1:])
	for i, addr := range t.addrs {
		data := filepath.Join(t.dir, fmt.Sprint(i+1))
		configs := slices.Concat([]string{
			"process.roles=broker,controller", fmt.Sprint("node.id=", i+1), "log.dirs=" + filepath.ToSlash(data),
			"listeners=PLAINTEXT://" + addr + ",CONTROLLER://" + controllers[i], "advertised.listeners=PLAINTEXT://" + addr,
			"controller.listener.names=CONTROLLER", "controller.quorum.voters=" + strings.Join(voters, ","),
		}, ownConfigs, set)
		files = append(files, data+".properties")
		if err := os.WriteFile(files[i], []byte(strings.Join(configs, "\n")+"\n"), 0o600); err != nil {
			return err
		}
		if err := runTool(ctx, t.program, slices.Concat([]string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"}, common,
			[]string{"kafka.tools.StorageTool", "format", "-t", base64.RawURLEncoding.EncodeToString(id[:]), "-c", files[i]})); err != nil {
			return fmt.Errorf("kafka-storage format: %w", err)
		}
	}
	options := strings.Fields(cmp.Or(os.Getenv("KAFKA_HEAP_OPTS"), heapOptions) + " " + cmp.Or(os.Getenv("KAFKA_JVM_PERFORMANCE_OPTS"), performanceOptions))
	for _, file := range files {
		if _, err := t.spawn(t.program, slices.Concat(options, common, []string{"kafka.Kafka", file})...); err != nil {
			return err
		}
	}
	return nil
}
