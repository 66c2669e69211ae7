package firstrun

import (
	"cmp"
	"maps"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/sim/cluster/plan"
)

// features are tried in this order. A broker may announce a request and still refuse it, so each one is sent whose refusal would
// stop a client. Admins go on after any error.
var features = []struct {
	name  string
	after []string // the features that it needs
	needs ask.Versions
	probe *probe // nil if the announcement suffices
}{
	{plan.Idempotence, nil, ask.ForIdempotence,
		&probe{"idempotence", (*session).tryIdempotence, []error{kerr.UnsupportedForMessageFormat}}}, // log.message.format.version
	{plan.Groups, nil, ask.ForGroups, &probe{"groups", (*session).tryGroups, []error{kerr.InvalidSessionTimeout}}}, // group.min.session.timeout.ms
	{plan.StaticMembers, []string{plan.Groups}, ask.Versions{kmsg.JoinGroup: 9}, // KIP-814
		&probe{"static-members", (*session).tryStaticMember, []error{kerr.UnsupportedVersion}}}, // inter.broker.protocol.version
	{plan.ConsumerProtocol, []string{plan.Groups, plan.TopicIDs}, ask.Versions{kmsg.ConsumerGroupHeartbeat: 1},
		// group.version, group.coordinator.rebalance.protocols and group.consumer.assignors
		&probe{"consumer-protocol", (*session).tryConsumerProtocol, []error{kerr.UnsupportedVersion, kerr.UnsupportedAssignor}}},
	{plan.Transactions, []string{plan.Idempotence}, ask.ForTransactions,
		&probe{"transactions", (*session).tryTransaction, []error{kerr.InvalidTransactionTimeout}}}, // transaction.max.timeout.ms
	{plan.ExactlyOnce, []string{plan.Transactions, plan.Groups}, ask.ForExactlyOnce, &probe{"exactly-once", (*session).tryOffsetsInTransaction, nil}},
	{plan.GroupDeletion, []string{plan.Groups}, ask.Versions{kmsg.DeleteGroups: 0}, nil},
	{plan.TopicDeletion, nil, ask.Versions{kmsg.DeleteTopics: 0}, nil},
	{plan.RecordDeletion, nil, ask.Versions{kmsg.DeleteRecords: 0}, nil},
	{plan.AddedPartitions, nil, ask.Versions{kmsg.CreatePartitions: 0}, nil},
	{plan.ConfigChanges, nil, ask.Versions{kmsg.IncrementalAlterConfigs: 0}, nil},
	{plan.Reassignments, nil, ask.Versions{kmsg.AlterPartitionAssignments: 0}, nil},
	{plan.DirectoryMoves, nil, ask.Versions{kmsg.AlterReplicaLogDirs: 0}, nil},
}

func (s *session) askFeatures() error {
	s.askLevels()
	found, admins := &plan.Engine{Offer: &s.Offer}, ask.Versions{}
	for _, f := range features {
		if f.probe == nil {
			maps.Copy(admins, f.needs)
		}
	}
	for _, f := range features {
		why := cmp.Or(cmp.Or(xslices.Map(f.after, found.Lacks)...), s.Versions.Lacks(f.needs))
		switch {
		case found.Lacks(f.name) != "":
			continue
		case f.probe == nil && s.Versions.Lacks(f.needs) != "": // they share one line of the verdict
			why = s.Versions.Lacks(admins)
		case f.probe != nil && why == "":
			why = s.examine(f.name, f.probe)
		case f.name == plan.ConsumerProtocol && found.Lacks(plan.TopicIDs)+s.Versions.Lacks(f.needs) == "" && s.sent != kmsg.FindCoordinator:
			// KIP-848 needs a coordinator, but no classic groups. So it is tried even if those are broken.
			s.confirm(f.name, f.probe)
		}
		s.lack(f.name, why)
	}
	if s.ByMetadata { // the plans need no CreateTopics, but the broker may announce it
		s.confirm("CreateTopics", &probe{"topic-creation", (*session).tryCreation, []error{kerr.PolicyViolation}}) // create.topic.policy.class.name
	}
	return nil
}

// askLevels reads the features of KIP-584. If the request fails, clients use its version 0, as those of Kafka do.
func (s *session) askLevels() {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "trial", "1.0"
	resp, err := ask.Call[*kmsg.ApiVersionsResponse](s.send, ask.AnyBroker, req)
	if err != nil || resp.ErrorCode != 0 {
		s.Versions[kmsg.ApiVersions] = 0
		return
	}
	for _, f := range resp.FinalizedFeatures {
		s.TxnV2 = s.TxnV2 || f.Name == plan.TxnFeature && f.MaxVersionLevel >= 2 && s.Versions.Has(kmsg.EndTxn, 5)
		s.ELR = s.ELR || f.Name == plan.ELRFeature && f.MaxVersionLevel >= 1
	}
}

func (s *session) tryIdempotence() error {
	id, err := ask.InitProducer(s.send, "", txnTimeoutMs)
	if err != nil {
		return err
	} else if id.ProducerID < 0 {
		return ask.Refusal(kerr.UnknownProducerID.Code, new("the response has no producer id"))
	}
	var b record.Builder
	b.Reset(nil)
	b.SetProducer(id.ProducerID, id.ProducerEpoch, 0)
	b.Add(s.timestamp(), nil, []byte(recordValue))
	return cmp.Or(s.findLeader(), s.produce(b.Batch()))
}
