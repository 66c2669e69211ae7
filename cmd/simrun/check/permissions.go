package check

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/host/clients"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

func denied(err error) bool {
	return slices.ContainsFunc([]error{
		kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed, kerr.ClusterAuthorizationFailed,
	}, func(e error) bool { return errors.Is(err, e) })
}

// needsACLs returns the error for a denied request. It lists all permissions, so that one correction is enough.
func (s *session) needsACLs(what string, err error) error {
	list := "Create, Write, Read, DescribeConfigs and Delete on topics"
	if slices.Contains(s.Workloads, groups) {
		list += "; Read and Delete on groups"
	}
	if slices.Contains(s.Workloads, transactions) {
		list += "; Write on transactional ids"
	}
	list += " with the prefix " + s.Prefix
	if errors.Is(err, kerr.ClusterAuthorizationFailed) {
		list += ", and before Kafka 2.8 IdempotentWrite on the cluster"
	}
	return fmt.Errorf("permission denied for %s: %w. The user needs these ACLs: %s (--prefix sets another one, and --workloads needs fewer)", what, err, list)
}

// mayUseTopics asks for the permissions on a topic before it exists, so that none is created that cannot be removed.
// Brokers before Kafka 2.3 do not tell (KIP-430).
func (s *session) mayUseTopics(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	return clients.Retry(ctx, func() error {
		m, err := clients.Metadata(ctx, s.admin, true, s.saved.Prefix+records)
		if err != nil {
			return err
		}
		t := m.Topics[0]
		if len(t.Partitions) > 0 { // some brokers create each topic that a request names
			s.ownTopics = xslices.AppendNew(s.ownTopics, *t.Topic)
		}
		if err := ask.Refusal(t.ErrorCode, nil); denied(err) {
			return s.needsACLs("topics", err)
		}
		var missing []string
		for _, op := range []kmsg.ACLOperation{kmsg.ACLOperationWrite, kmsg.ACLOperationRead, kmsg.ACLOperationDescribeConfigs, kmsg.ACLOperationDelete} {
			if t.AuthorizedOperations > 0 && t.AuthorizedOperations&(1<<op) == 0 {
				missing = append(missing, op.String())
			}
		}
		if missing != nil {
			return s.needsACLs(phrase.List(missing, "and")+" on topics", ask.Refusal(kerr.TopicAuthorizationFailed.Code, nil))
		}
		return nil
	})
}
