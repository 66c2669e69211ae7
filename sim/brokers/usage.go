package brokers

// FlagUsage is the help of the flag --engine.
const FlagUsage = "run the brokers of `ENGINE`: kafka:VERSION, a folder with Apache Kafka, or a description; " +
	"add ,zookeeper=1 or ,zookeeper=3 or ,upgrade=ENGINE or ,fs=unordered (default: Trial's own). zookeeper:VERSION tests ZooKeeper alone"

// DefaultLogs is the directory for the artifacts of runs on other engines.
const DefaultLogs = "simrun-logs"
