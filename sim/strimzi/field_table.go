package strimzi

import "strings"

// effect is what a field of the files means for the verdicts.
type effect int

const (
	simulated effect = iota // the loader reads it, and plans or the question about disks follow it
	neutral                 // it cannot change a verdict; the output lists it
	unlisted                // the same for the bookkeeping of Kubernetes and its tools, which the output does not list
	assumed                 // it can change a verdict and is not simulated: the verdicts carry an assumption
)

// onChange is what an update does when the value of a field changes.
type onChange int

const (
	compared onChange = iota // Update compares what the loader has made of it
	inPlace                  // the pods keep running
	restart                  // the pods are replaced (PodRevision)
)

// rule classifies fields, and everything below them. A field is named by its kind and its path, without the indexes of
// lists. A name that ends with * is a prefix. A whole name has priority, then the longest prefix.
type rule struct {
	effect  effect
	subject *subject // of an assumption
	change  onChange
	fields  []string
}

// in returns each of the names after each of the prefixes. Both are separated by spaces.
func in(prefixes, names string) (out []string) {
	for _, p := range strings.Fields(prefixes) {
		for _, n := range strings.Fields(names) {
			out = append(out, p+n)
		}
	}
	return out
}

// The places of fields.
const (
	anyKind      = "Kafka. KafkaNodePool. KafkaTopic. KafkaUser."
	ofSpec       = "Kafka.spec."
	ofKafka      = "Kafka.spec.kafka."
	ofConfig     = "Kafka.spec.kafka.config."
	ofListener   = ofKafka + "listeners. " + ofKafka + "listeners.plain. " + ofKafka + "listeners.external." // the last two in v1beta1
	ofPool       = "KafkaNodePool.spec."
	ofNodes      = ofKafka + " " + ofPool
	ofPod        = ofKafka + "template.pod. " + ofPool + "template.pod."
	ofVolume     = ofKafka + "storage. " + ofKafka + "storage.volumes. " + ofPool + "storage. " + ofPool + "storage.volumes."
	ofUser       = "KafkaUser.spec."
	annotation   = "metadata.annotations.strimzi.io/"
	otherKind    = "kind."
	requiredRule = "requiredDuringSchedulingIgnoredDuringExecution"
	softRule     = "preferredDuringSchedulingIgnoredDuringExecution"
)

// unknownRule is for fields that the table does not have. They may be of a newer Strimzi, so a change of one counts as a
// change of the pods.
var unknownRule = rule{assumed, &unknownFields, restart, nil}

// rules is the table of all fields: those of the CRDs v1 and v1beta2, annotations, and other kinds. It has the broker
// configs that have no effect on Trial's brokers; the others are simulated.
var rules = []rule{
	{simulated, nil, compared, in(anyKind, "apiVersion kind metadata.name metadata.namespace metadata.labels")},
	{unlisted, nil, compared, in(anyKind, "status metadata.annotations.* metadata.uid metadata.resourceVersion metadata.generation metadata.generateName "+
		"metadata.creationTimestamp metadata.finalizers metadata.managedFields metadata.ownerReferences metadata.selfLink")},
	{assumed, &unknownFields, inPlace, in(anyKind, annotation+"*")},
	{unlisted, nil, compared, in("Kafka."+annotation, "kraft node-pools")},
	{simulated, nil, compared, in("Kafka."+annotation, "skip-broker-scaledown-check")},
	{simulated, nil, compared, in("KafkaNodePool."+annotation, "next-node-ids remove-node-ids")},
	{assumed, &inPlaceResizing, inPlace, in("Kafka."+annotation, "in-place-resizing in-place-resizing-wait-for-deferred")},
	{assumed, &reconciled, compared, in(anyKind, annotation+"pause-reconciliation")},
	{assumed, &reconciled, compared, in("KafkaTopic."+annotation, "managed")},
	{neutral, nil, restart, in("Kafka."+annotation, "internal-cluster-security")},

	// The cluster.
	{simulated, nil, compared, in(ofKafka, "version replicas quotas.type quotas.producerByteRate quotas.consumerByteRate quotas.requestPercentage "+
		"quotas.controllerMutationRate authorization.type authorization.superUsers authorization.authorizerClass authorization.supportsAdminApi")},
	{simulated, nil, inPlace, in(ofKafka, "metadataVersion")},
	{simulated, nil, restart, in(ofKafka, "rack.type rack.topologyKey rack.envVarName")},
	{neutral, nil, restart, in(ofKafka, "authorization.* brokerRackInitImage jmxOptions metricsConfig")},
	{neutral, nil, inPlace, in(ofKafka, "logging")},
	{assumed, &kafkaVersion, restart, in(ofKafka, "image")},
	{assumed, &probes, restart, in(ofKafka, "livenessProbe readinessProbe")},
	{assumed, &tieredStorage, restart, in(ofKafka, "tieredStorage")},
	{assumed, &plugIns, restart, in(ofKafka, "quotas.excludedPrincipals quotas.minAvailableBytesPerVolume quotas.minAvailableRatioPerVolume")},
	{assumed, &zooKeeper, inPlace, in(ofSpec, "zookeeper")},
	{neutral, nil, inPlace, in(ofSpec, "entityOperator clusterCa clientsCa kafkaExporter maintenanceTimeWindows jmxTrans")},
	{neutral, nil, inPlace, in(ofSpec+"cruiseControl.", "image resources livenessProbe readinessProbe jvmOptions logging template metricsConfig apiUsers tlsSidecar")},
	{assumed, &rebalancing, inPlace, in(ofSpec+"cruiseControl.", "autoRebalance brokerCapacity config")},
	{simulated, nil, compared, in(ofListener, "name port type tls")},
	{simulated, nil, compared, in(ofListener, strings.Join(in("authentication.", "type sasl listenerConfig jwksEndpointUri validIssuerUri userNameClaim clientId checkAudience customClaimCheck"), " "))},
	{neutral, nil, restart, in(ofListener, "authentication.*")}, // the clients of the verdicts are super users
	{assumed, &network, restart, in(ofListener, "configuration overrides class")},
	{assumed, &network, inPlace, in(ofListener, "networkPolicyPeers")},

	// Nodes and their pods.
	{simulated, nil, compared, in(ofPool, "replicas roles")},
	{simulated, nil, compared, in(ofVolume, "type id")},
	{simulated, nil, inPlace, in(ofVolume, "size deleteClaim")},
	{simulated, nil, restart, in(ofVolume, "sizeLimit kraftMetadata")},
	{assumed, &volumesReturn, inPlace, in(ofVolume, "class selector overrides volumeAttributesClass")},
	{assumed, &capacity, restart, in(ofNodes, "resources jvmOptions template.kafkaContainer.env")},
	{neutral, nil, restart, in(ofNodes, "template.initContainer template.kafkaContainer.securityContext template.kafkaContainer.volumeMounts")},
	{neutral, nil, inPlace, in(ofNodes, "template.podSet template.perPodService template.perPodRoute template.perPodIngress template.persistentVolumeClaim")},
	{neutral, nil, inPlace, in(ofKafka+"template.", "bootstrapService brokersService externalBootstrapService externalBootstrapRoute externalBootstrapIngress "+
		"clusterCaCert serviceAccount jmxSecret clusterRoleBinding statefulset podDisruptionBudget")}, // a budget limits only evictions
	{simulated, nil, restart, in(ofPod, "terminationGracePeriodSeconds metadata.labels topologySpreadConstraints "+
		"affinity.nodeAffinity."+requiredRule+" affinity.podAntiAffinity."+requiredRule)},
	{assumed, &scheduling, restart, in(ofPod, "schedulerName affinity.podAffinity affinity.nodeAffinity."+softRule+" affinity.podAntiAffinity."+softRule)},
	{assumed, &nodeSelector, restart, in(ofPod, "nodeSelector")},
	{neutral, nil, restart, in(ofPod, "metadata.annotations imagePullSecrets securityContext tolerations priorityClassName hostAliases dnsPolicy dnsConfig "+
		"enableServiceLinks tmpDirSizeLimit volumes templatedVolumes hostUsers")},

	// Broker configs without an effect on Trial's brokers.
	{simulated, nil, compared, in(ofConfig, allowEveryone)},
	{neutral, nil, compared, in(ofConfig, "metrics.* metric.reporters kafka.metrics.* telemetry.* controller.performance.* cruise.control.metrics.* config.providers* "+
		"sasl.* ssl.* oauth.* early.start.listeners unstable.* offsets.topic.compression.codec replication.quota.window.* alter.log.dirs.replication.quota.window.* "+
		"fetch.purgatory.* producer.purgatory.* delete.records.purgatory.* "+strings.Join(kafkaConfigs, " "))},
	{assumed, &capacity, compared, in(ofConfig, "num.io.threads num.network.threads num.recovery.threads.per.data.dir num.replica.* background.threads queued.max.* "+
		"socket.listen.* socket.receive.* socket.send.* replica.socket.receive.* log.cleaner.threads log.cleaner.io.buffer.size group.coordinator.threads "+
		"group.coordinator.background.threads group.coordinator.cached.*")},
	{assumed, &network, compared, in(ofConfig, "listener.name.*")},
	{assumed, &otherGroups, compared, in(ofConfig, "group.share.* group.streams.* share.*")},
	{assumed, &tieredStorage, compared, in(ofConfig, "remote.* rlmm.* rsm.* log.local.retention.* follower.fetch.last.tiered.offset.enable")},
	{assumed, &plugIns, compared, in(ofConfig, "alter.config.policy.* create.topic.policy.* client.quota.callback.* principal.builder.* strimzi.*")},
	{assumed, &otherConfigs, compared, in(ofConfig, "*")},

	// Topics and users.
	{simulated, nil, compared, in("KafkaTopic.spec.", "topicName partitions replicas config.*")},
	{assumed, &tieredStorage, compared, in("KafkaTopic.spec.config.", "remote.* local.retention.*")},
	{simulated, nil, compared, in(ofUser, "authentication.type authentication.password authorization.type")},
	{simulated, nil, compared, in(ofUser+"authorization.acls.", "type host operation operations resource.type resource.name resource.patternType")},
	{simulated, nil, compared, in(ofUser+"quotas.", strings.Join(quotaFields, " "))},
	{neutral, nil, compared, in(ofUser, "template authentication.validityDays authentication.renewalDays")},

	// Other resources in the files.
	{neutral, nil, compared, in(otherKind, "KafkaConnect KafkaConnectS2I KafkaConnector KafkaMirrorMaker KafkaMirrorMaker2 KafkaBridge KafkaAccess Secret ConfigMap Namespace "+
		"Service ServiceAccount Ingress Route Role RoleBinding ClusterRole ClusterRoleBinding CustomResourceDefinition PodDisruptionBudget "+
		"PodMonitor ServiceMonitor Prometheus PrometheusRule Alertmanager")},
	{assumed, &rebalancing, compared, in(otherKind, "KafkaRebalance.template")},
	{assumed, &noRebalance, compared, in(otherKind, "KafkaRebalance")},
	{assumed, &network, compared, in(otherKind, "NetworkPolicy")},
	{assumed, &volumesReturn, compared, in(otherKind, "StorageClass PersistentVolume PersistentVolumeClaim")},
}
