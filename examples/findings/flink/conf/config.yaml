jobmanager.rpc.address: jobmanager
rest.address: jobmanager
execution.checkpointing.interval: 2s
# Flink's start scripts would compute these.
taskmanager.cpu.cores: 1
taskmanager.numberOfTaskSlots: 1
taskmanager.memory:
  framework: {heap.size: 128m, off-heap.size: 128m}
  task: {heap.size: 128m, off-heap.size: 0m}
  network: {min: 8m, max: 8m}
  managed.size: 0m
  jvm-metaspace.size: 256m
  jvm-overhead: {min: 192m, max: 192m}
