# Apache Kafka from 1.0 on. The name of the engine sets the keys kafka and metadata.
metadata: kraft
logs: kafka
node:
  format: >-
    {{if not .ZooKeeper}}{{.Java}} kafka.tools.StorageTool format --ignore-formatted -t {{.ClusterID}} -c {{.Config}}/server.properties
    {{if .Since 4 0}}--feature transaction.version={{.Txn}} --feature eligible.leader.replicas.version={{if .ELR}}1{{else}}0{{end}}{{end}}
    {{if and .KRaft .Controller (not .Replaced)}}--initial-controllers {{range $i, $v := .Voters}}{{if $i}},{{end}}{{.ID}}@{{.Host}}:9093:{{.DirectoryID}}{{end}}
    {{else if .KRaft}}--no-initial-controllers{{end}}{{end}}
  formatted: meta.properties
  start: "{{.Java}} kafka.Kafka {{.Config}}/server.properties"
  ready: 'Kafka Server started|\[KafkaServer id=\d+\] started'
  files:
    server.properties: |
      log.dirs={{join .Volumes ","}}
      {{if .Rack}}broker.rack={{.Rack}}{{end}}
      {{if .ZooKeeper -}}
      broker.id={{.ID}}
      listeners=PLAINTEXT://{{.Host}}:9092
      inter.broker.protocol.version={{.Protocol}}
      {{if not (.Since 3 0)}}log.message.format.version={{.Protocol}}{{end}}
      zookeeper.connect={{range $i, $v := .Voters}}{{if $i}},{{end}}{{.Host}}:2181{{end}}
      zookeeper.session.timeout.ms={{.SessionMs}}
      zookeeper.connection.timeout.ms=18000
      {{- else -}}
      node.id={{.ID}}
      process.roles={{if .Broker}}broker{{if .Controller}},{{end}}{{end}}{{if .Controller}}controller{{end}}
      listeners={{if .Broker}}PLAINTEXT://{{.Host}}:9092{{if .Controller}},{{end}}{{end}}{{if .Controller}}CONTROLLER://{{.Host}}:9093{{end}}
      controller.listener.names=CONTROLLER
      controller.quorum.{{if .KRaft}}bootstrap.servers{{else}}voters{{end}}={{range $i, $v := .Voters}}{{if $i}},{{end}}{{if not $.KRaft}}{{.ID}}@{{end}}{{.Host}}:9093{{end}}
      {{- end}}
      # Each index has its full size from the start, and the simulated disks are in memory.
      log.index.size.max.bytes=65536
      {{range $key, $value := .Settings}}{{$key}}={{$value}}
      {{end}}
    log4j.properties: &log4j |
      log4j.rootLogger=INFO, out
      log4j.appender.out=org.apache.log4j.ConsoleAppender
      log4j.appender.out.layout=org.apache.log4j.PatternLayout
      log4j.appender.out.layout.ConversionPattern=%p %m (%c{1})%n
      log4j.logger.kafka.server.KafkaConfig=WARN
    log4j2.properties: |
      rootLogger=INFO, out
      appender.out.type=Console
      appender.out.name=out
      appender.out.layout.type=PatternLayout
      appender.out.layout.pattern=%p %m (%c{1})%n%ex
      logger.configs.name=org.apache.kafka.common.config.AbstractConfig
      logger.configs.level=WARN
zookeeper:
  format: echo {{.ID}} >{{.Data}}/myid && sync {{.Data}}/myid
  formatted: myid
  start: >-
    {{.Java}} -Dzookeeper.preAllocSize=256 -Dzookeeper.jmx.log4j.disable=true
    {{- if .Ensemble}} -Dlogback.configurationFile={{.Config}}/logback.xml{{end}}
    org.apache.zookeeper.server.quorum.QuorumPeerMain {{.Config}}/zoo.cfg
  files:
    zoo.cfg: |
      dataDir={{.Data}}
      clientPort=2181
      # Sessions expire at ticks, and plans have short ones. The limits are the usual 10 and 4 seconds.
      tickTime=500
      initLimit=20
      syncLimit=8
      maxSessionTimeout=600000
      maxClientCnxns=0
      admin.enableServer=false
      {{if gt (len .Voters) 1}}{{range .Voters}}server.{{.ID}}={{.Host}}:2888:3888
      {{end}}{{end}}{{if .Ensemble}}{{range $key, $value := .Settings}}{{$key}}={{$value}}
      {{end}}{{end}}
    logback.xml: |
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%p %m \(%c{0}\)%n</pattern></encoder></appender>
        <root level="INFO"><appender-ref ref="out"/></root>
      </configuration>
    log4j.properties: *log4j
