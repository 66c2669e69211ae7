package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group"
	"trial/internal/data/xslices"
)

// descriptions describes consumer, share or streams groups. G is a group in the response.
type descriptions[G any] struct {
	of     func(*group.Coordinator, string) G
	blank  func() G
	fields func(*G) descriptionFields
	topics func(*G) []string // those that a description shows
	hidden string            // the message if the client may not describe one of them
}

// descriptionFields are the fields that all descriptions have.
type descriptionFields struct {
	id         *string
	code       *int16
	message    **string
	operations *int32
}

const hiddenAssignment = "The group has described topic(s) that the client is not authorized to describe."

// describe also checks the permissions. Groups that the client may not describe come first.
func (d descriptions[G]) describe(r *request, ids []string, operations bool) []G {
	refused := denied(&ids, func(id *string) bool { return r.allowedGroup(kmsg.ACLOperationDescribe, *id) })
	list := d.refusals(refused, kerr.GroupAuthorizationFailed.Code)
	for _, id := range ids {
		list = append(list, d.describeOne(r, id, operations))
	}
	return list
}

func (d descriptions[G]) describeOne(r *request, id string, operations bool) G {
	c, code := r.b.groupOf(id)
	if code = requireGroupName(id, code); code != 0 {
		return d.refusal(id, code, nil)
	}
	g := d.of(c, id)
	switch f := d.fields(&g); {
	case slices.ContainsFunc(d.topics(&g), func(name string) bool { return !r.seesTopic(name) }):
		return d.refusal(id, kerr.TopicAuthorizationFailed.Code, &d.hidden)
	case !operations || *f.code != 0:
	case r.b.authorizer == nil:
		*f.operations = allGroupOperations
	default:
		*f.operations = r.authorizedOperations(kmsg.ACLResourceTypeGroup, id)
	}
	return g
}

func (d descriptions[G]) refusal(id string, code int16, message *string) G {
	g := d.blank()
	f := d.fields(&g)
	*f.id, *f.code, *f.message = id, code, message
	return g
}

func (d descriptions[G]) refusals(ids []string, code int16) []G {
	return xslices.Map(ids, func(id string) G { return d.refusal(id, code, nil) })
}
