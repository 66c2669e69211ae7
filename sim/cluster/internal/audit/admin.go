package audit

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/access"
	"trial/engine/kafka/view"
)

// administration checks the responses about topics, configs and the cluster.
func (x *exchange) administration(resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.CreateTopicsResponse:
		for _, t := range resp.Topics {
			x.result(t.ErrorCode, either(topic(access.Create, t.Topic), cluster(access.Create)))
		}
	case *kmsg.DeleteTopicsResponse:
		for _, t := range resp.Topics {
			if t.Topic != nil && t.ErrorCode != kerr.UnknownTopicOrPartition.Code { // which needs only describe
				x.result(t.ErrorCode, either(topic(access.Delete, *t.Topic), cluster(access.Delete)))
			}
		}
	case *kmsg.CreatePartitionsResponse:
		for _, t := range resp.Topics {
			x.result(t.ErrorCode, topic(access.Alter, t.Topic))
		}
	case *kmsg.DescribeConfigsResponse:
		for _, r := range resp.Resources {
			x.result(r.ErrorCode, configs(access.DescribeConfigs, r.ResourceType, r.ResourceName))
		}
	case *kmsg.IncrementalAlterConfigsResponse:
		for _, r := range resp.Resources {
			x.result(r.ErrorCode, configs(access.AlterConfigs, r.ResourceType, r.ResourceName))
		}
	case *kmsg.DescribeACLsResponse:
		if resp.ErrorCode != kerr.SecurityDisabled.Code {
			x.result(resp.ErrorCode, cluster(access.Describe))
		}
	case *kmsg.AlterPartitionAssignmentsResponse:
		x.result(resp.ErrorCode, cluster(access.Alter))
	case *kmsg.ElectLeadersResponse:
		if resp.Version > 0 {
			x.result(resp.ErrorCode, cluster(access.Alter))
		}
	}
}

func configs(op int8, typ kmsg.ConfigResourceType, name string) access.Need {
	switch typ {
	case kmsg.ConfigResourceTypeTopic:
		return topic(op, name)
	case kmsg.ConfigResourceTypeGroupConfig:
		return group(op, name)
	case kmsg.ConfigResourceTypeBrokerLogger:
		return nil // the broker decides, although the API is forwarded
	}
	return cluster(op)
}

// changes checks the responses to changes of ACLs, credentials and quotas.
func (x *exchange) changes(resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.CreateACLsResponse:
		asked := x.body.(*kmsg.CreateACLsRequest).Creations
		for i, r := range resp.Results {
			if x.result(r.ErrorCode, cluster(access.Alter)); r.ErrorCode == 0 && i < len(asked) {
				e := &asked[i]
				x.confirmACL(e.Principal, e.Host, e.ResourceName, e.ResourceType, e.ResourcePatternType, e.Operation, e.PermissionType, false)
			}
		}
	case *kmsg.DeleteACLsResponse:
		for _, r := range resp.Results {
			x.result(r.ErrorCode, cluster(access.Alter))
			for _, e := range r.MatchingACLs {
				if e.ErrorCode == 0 {
					x.confirmACL(e.Principal, e.Host, e.ResourceName, e.ResourceType, e.ResourcePatternType, e.Operation, e.PermissionType, true)
				}
			}
		}
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		for _, r := range resp.Results {
			if x.result(r.ErrorCode, cluster(access.Alter)); r.ErrorCode == 0 {
				x.confirmCredential(r.User)
			}
		}
	case *kmsg.AlterClientQuotasResponse:
		req := x.body.(*kmsg.AlterClientQuotasRequest)
		for _, r := range resp.Entries {
			if x.result(r.ErrorCode, cluster(access.AlterConfigs)); r.ErrorCode == 0 && len(req.Entries) == 1 && !req.ValidateOnly {
				x.confirmQuotas(&req.Entries[0])
			}
		}
	}
}

func (x *exchange) confirmACL(principal, host, name string, typ kmsg.ACLResourceType, pattern kmsg.ACLResourcePatternType, op kmsg.ACLOperation, permission kmsg.ACLPermissionType, removed bool) {
	e := view.ACLAdded{Principal: principal, Host: host, Name: name, Resource: int8(typ), PatternType: int8(pattern), Operation: int8(op), Permission: int8(permission)}
	x.a.checker.ConfirmedACL(&x.Request, x.now, e, removed)
}

func (x *exchange) confirmCredential(user string) {
	req := x.body.(*kmsg.AlterUserSCRAMCredentialsRequest)
	for _, d := range req.Deletions {
		if d.Name == user {
			x.a.checker.ConfirmedCredential(&x.Request, x.now, view.CredentialSet{User: user, Mechanism: d.Mechanism, Removed: true})
		}
	}
	for _, u := range req.Upsertions {
		if u.Name == user {
			x.a.checker.ConfirmedCredential(&x.Request, x.now, view.CredentialSet{User: user, Mechanism: u.Mechanism, Salt: string(u.Salt)})
		}
	}
}

func (x *exchange) confirmQuotas(entry *kmsg.AlterClientQuotasRequestEntry) {
	var q view.QuotaSet
	for _, e := range entry.Entity {
		name := view.QuotaName{Default: e.Name == nil}
		if e.Name != nil {
			name.Name = *e.Name
		}
		switch e.Type {
		case "user":
			q.User = name
		case "client-id":
			q.ClientID = name
		default:
			return
		}
	}
	for _, op := range entry.Ops {
		q.Quota, q.Value, q.Removed = op.Key, math.Float64bits(op.Value), op.Remove
		x.a.checker.ConfirmedQuota(&x.Request, x.now, q)
	}
}
