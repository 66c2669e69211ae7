package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// After each fault clients connect again and request metadata. The responses are much like the earlier ones, so
// they are decoded into the same memory.

// onePassMetadata and onePassVersions are the first versions that are decoded in one pass.
const (
	onePassMetadata = 13
	onePassVersions = 3
)

// sameString reads a non-nullable string. It returns old if the value is equal, which avoids an allocation.
func (s *scanner) sameString(old string) string {
	b := s.text()
	if s.general = s.general || b == nil; old == string(b) {
		return old
	}
	return string(b)
}

// int32s reads an array into the memory of old.
func (s *scanner) int32s(old []int32) []int32 {
	list := room(old, s.count(4))
	for i := range list {
		list[i] = get32(s.fixed(4))
	}
	return list
}

func (s *scanner) metadataResponse(v, old *kmsg.MetadataResponse) {
	v.Default()
	v.ThrottleMillis = get32(s.fixed(4))
	v.Brokers = room(old.Brokers, s.count(11))
	for i := range v.Brokers {
		b := &v.Brokers[i]
		*b = kmsg.MetadataResponseBroker{NodeID: get32(s.fixed(4)), Host: s.sameString(b.Host), Port: get32(s.fixed(4)), Rack: s.sameOrNew(b.Rack)}
		s.noTags()
	}
	v.ClusterID, v.ControllerID = s.sameOrNew(old.ClusterID), get32(s.fixed(4))
	v.Topics = room(old.Topics, s.count(26))
	for i := range v.Topics {
		t := &v.Topics[i]
		*t = kmsg.MetadataResponseTopic{
			ErrorCode: get16(s.fixed(2)), Topic: s.sameOrNew(t.Topic), TopicID: [16]byte(s.fixed(16)), IsInternal: s.fixed(1)[0] != 0,
			Partitions: room(t.Partitions, s.count(18)),
		}
		for j := range t.Partitions {
			p, b := &t.Partitions[j], s.fixed(14)
			*p = kmsg.MetadataResponseTopicPartition{
				ErrorCode: get16(b), Partition: get32(b[2:]), Leader: get32(b[6:]), LeaderEpoch: get32(b[10:]),
				Replicas: s.int32s(p.Replicas), ISR: s.int32s(p.ISR), OfflineReplicas: s.int32s(p.OfflineReplicas),
			}
			s.noTags()
		}
		t.AuthorizedOperations = get32(s.fixed(4))
		s.noTags()
	}
	v.ErrorCode = get16(s.fixed(2))
	s.noTags()
}

func (s *scanner) apiVersionsResponse(v, old *kmsg.ApiVersionsResponse) {
	v.Default()
	v.ErrorCode = get16(s.fixed(2))
	v.ApiKeys = room(old.ApiKeys, s.count(7))
	for i := range v.ApiKeys {
		b := s.fixed(7)
		v.ApiKeys[i] = kmsg.ApiVersionsResponseApiKey{ApiKey: get16(b), MinVersion: get16(b[2:]), MaxVersion: get16(b[4:])}
		s.general = s.general || b[6] != 0
	}
	v.ThrottleMillis = get32(s.fixed(4))
	s.tags(func(tag, size int) bool {
		before := len(s.b)
		switch tag {
		case 0:
			v.SupportedFeatures = room(old.SupportedFeatures, s.count(6))
			for i := range v.SupportedFeatures {
				f := &v.SupportedFeatures[i]
				*f = kmsg.ApiVersionsResponseSupportedFeature{Name: s.sameString(f.Name), MinVersion: get16(s.fixed(2)), MaxVersion: get16(s.fixed(2))}
				s.noTags()
			}
		case 1:
			v.FinalizedFeaturesEpoch = get64(s.fixed(8))
		case 2:
			v.FinalizedFeatures = room(old.FinalizedFeatures, s.count(6))
			for i := range v.FinalizedFeatures {
				f := &v.FinalizedFeatures[i]
				*f = kmsg.ApiVersionsResponseFinalizedFeature{Name: s.sameString(f.Name), MaxVersionLevel: get16(s.fixed(2)), MinVersionLevel: get16(s.fixed(2))}
				s.noTags()
			}
		default:
			return false
		}
		return before-len(s.b) == size
	})
}
