package world

// Tools are what the Brokers of Apache Kafka offer besides their nodes. Their calls are not part of a plan.
type Tools interface {
	// StartTool runs a Java tool from Kafka's jars on a running node; args[0] is its main class. It calls exited if
	// the process ends by itself.
	StartTool(id int32, args []string, printed func(line string), exited func(cause string)) (kill func())
	// ReadZooKeeper reads a tree from one server, as a client on its machine. It calls done with the entries sorted by
	// path, unless the server gives no answer.
	ReadZooKeeper(id int32, root string, done func([]ZNode))
}

// ZNode is an entry of ZooKeeper.
type ZNode struct {
	Path, Data string
	Session    uint64 // with which an ephemeral entry ends; 0 for others
}
