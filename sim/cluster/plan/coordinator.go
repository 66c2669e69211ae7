package plan

import "trial/internal/kafka/javahash"

// CoordinatorPartition is the partition of a group or a transactional id in its internal topic
// (GroupCoordinatorService.partitionFor).
func CoordinatorPartition(id string, partitions int32) int32 {
	h := int64(javahash.String(id))
	if h == -1<<31 { // Utils.abs
		h = 0
	}
	return int32(max(h, -h) % int64(partitions))
}
