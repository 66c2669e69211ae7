package kafkaenv

// Written returns the configs and the flags that the variables of a container set. Unlike Translate, it reads no file and
// adapts nothing to Trial's own engine. shipped means that the image begins with the server.properties of Apache Kafka.
func Written(env map[string]string, shipped bool) (*Node, error) {
	n := &Node{Configs: map[string]string{}, Flags: flags(env)}
	if err := n.readVariables(env); err != nil {
		return nil, err
	}
	n.ZooKeeper = n.get("process.roles") == "" && n.get("zookeeper.connect") != ""
	if shipped || len(n.Configs) == 0 {
		n.useOneReplica()
		n.setDefault("group.initial.rebalance.delay.ms", "0")
	}
	return n, nil
}
