kafka:
  config: {transaction.max.timeout.ms: 3600000} # the default timeout of the sink
services:
  jobmanager:
    command: java @conf/java.options org.apache.flink.container.entrypoint.StandaloneApplicationClusterEntryPoint --configDir conf --job-classname Billing
    replicas: 1
    port: 6123
    faults: false # it has the checkpoints, and no high availability
  app:
    command: java @conf/java.options org.apache.flink.runtime.taskexecutor.TaskManagerRunner --configDir conf
    replicas: 1
load: {topic: orders}
promises: [once: {topic: invoices}]
