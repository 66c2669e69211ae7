package image

import "slices"

// Inconsistency describes how a step from one image to the next contradicts itself, or returns "". An edit must leave
// the old image as it was, a snapshot must restore it, and the delta must name every change once.
func Inconsistency(old, new *Image, delta Delta) string {
	edit, dump := Empty().Edit(), old.Dump()
	for r := dump.Next(); r != nil; r = dump.Next() {
		if read, err := Decode(Append(nil, r)); err != nil || edit.Apply(read, old.offset-1) != nil {
			return "a snapshot of an image cannot be loaded"
		}
	}
	if restored, _ := edit.Done(old.offset, old.epoch); restored.hash != old.hash || len(old.byID) != len(old.topics) {
		return "an image differs from its snapshot, or has changed after it was published"
	}
	diff := Between(old, new)
	if diff.Empty() != (old.hash == new.hash) {
		return "the difference of two images contradicts their hashes"
	}
	sameTopic := func(a, b *Topic) bool { return a.ID == b.ID }
	if !covers(delta.Partitions, diff.Partitions, func(a, b PartitionDelta) bool { return a == b }) ||
		!covers(delta.Brokers, diff.Brokers, func(a, b BrokerDelta) bool { return a == b }) ||
		!covers(delta.Resources, diff.Resources, func(a, b ResourceKey) bool { return a == b }) ||
		!covers(delta.TopicsAdded, diff.TopicsAdded, sameTopic) || !covers(delta.TopicsRemoved, diff.TopicsRemoved, sameTopic) ||
		diff.Features && !delta.Features || diff.ProducerIDs && !delta.ProducerIDs || diff.Controllers && !delta.Controllers ||
		diff.ClientQuotas && !delta.ClientQuotas || diff.Credentials && !delta.Credentials || diff.ACLs && !delta.ACLs || diff.Tokens && !delta.Tokens {
		return "a delta lacks a change of the image"
	}
	return ""
}

func covers[T any](list, wanted []T, same func(a, b T) bool) bool {
	for _, w := range wanted {
		if !slices.ContainsFunc(list, func(x T) bool { return same(x, w) }) {
			return false
		}
	}
	return true
}
