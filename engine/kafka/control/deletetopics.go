package control

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/internal/kafka/wire"
)

// topicsToDelete are the topics in a DeleteTopics request, by name or by id.
func topicsToDelete(req *kmsg.DeleteTopicsRequest) []kmsg.DeleteTopicsRequestTopic {
	if req.Version >= 6 {
		return req.Topics
	}
	var out []kmsg.DeleteTopicsRequestTopic
	for i := range req.TopicNames {
		t := kmsg.NewDeleteTopicsRequestTopic()
		t.Topic = &req.TopicNames[i]
		out = append(out, t)
	}
	return out
}

// Deleter is implemented by a Responder whose client needs permissions to delete topics.
type Deleter interface {
	// MayDelete reports whether the client may describe a topic, and whether it may delete it.
	MayDelete(topic string) (describe, remove bool)
}

// anyone may delete every topic.
type anyone struct{}

func (anyone) MayDelete(string) (describe, remove bool) { return true, true }

// onDeleteTopics deletes topics by name or by id (ControllerApis.deleteTopics).
func (c *controller) onDeleteTopics(to quorum.Responder, req *kmsg.DeleteTopicsRequest) {
	if strings.EqualFold(strings.TrimSpace(c.cfg.Settings["delete.topic.enable"]), "false") {
		code := kerr.TopicDeletionDisabled.Code
		if req.Version < 3 { // this version does not have that code
			code = kerr.InvalidRequest.Code
		}
		c.respond(to, req, Refusal(req, code))
		return
	}
	resp := req.ResponseKind().(*kmsg.DeleteTopicsResponse)
	d, asked := c.decideFor(to), topicsToDelete(req)
	named := map[deletionKey]int{}
	for i := range asked {
		named[deletionKeyOf(&asked[i])]++
	}
	client, ok := to.(Deleter)
	if !ok {
		client = anyone{}
	}
	for i := range asked {
		t, bad := findDeletion(d.image(), &asked[i], named, client)
		if t == nil && bad == nil {
			continue // another part of the request has the response
		}
		out := kmsg.NewDeleteTopicsResponseTopic()
		out.Topic, out.TopicID = asked[i].Topic, asked[i].TopicID
		if t != nil {
			out.Topic, out.TopicID = kmsg.StringPtr(t.Name), t.ID
		}
		if bad == nil {
			bad = d.checkQuota(len(t.Partitions))
		}
		if bad != nil {
			out.ErrorCode, out.ErrorMessage = bad.code, bad.message()
		} else {
			d.add(&image.RemoveTopic{TopicID: t.ID})
		}
		resp.Topics = append(resp.Topics, out)
	}
	c.commitAndRespond(d, to, req, resp, false)
}

// deletionKey is the name or id with which a request identifies a topic.
type deletionKey struct {
	name string
	id   image.UUID
}

func deletionKeyOf(t *kmsg.DeleteTopicsRequestTopic) deletionKey {
	k := deletionKey{id: t.TopicID}
	if t.Topic != nil {
		k.name = *t.Topic
	}
	return k
}

// findDeletion returns the topic that one part of a request identifies. If several parts
// identify the same topic, Kafka rejects them with a single response; for the other parts both
// results are nil. An error comes with the topic if the response shows its name and id.
func findDeletion(im *image.Image, asked *kmsg.DeleteTopicsRequestTopic, named map[deletionKey]int, client Deleter) (*image.Topic, *apiError) {
	byID := asked.TopicID != image.UUID{}
	switch {
	case asked.Topic == nil && !byID:
		return nil, apiErrorf(kerr.InvalidRequest, "Neither topic name nor id were specified.")
	case asked.Topic != nil && byID:
		return nil, apiErrorf(kerr.InvalidRequest, "You may not specify both topic name and topic id.")
	}
	key := deletionKeyOf(asked)
	if n := named[key]; n != 1 {
		named[key] = 0
		switch {
		case n == 0:
			return nil, nil
		case byID:
			return nil, apiErrorf(kerr.InvalidRequest, "Duplicate topic id.")
		}
		return nil, apiErrorf(kerr.InvalidRequest, "Duplicate topic name.")
	}
	refusal := apiErrorf(kerr.TopicAuthorizationFailed, "%s", wire.ErrorText(kerr.TopicAuthorizationFailed.Code))
	if byID {
		t := im.TopicByID(asked.TopicID)
		if t == nil {
			return nil, apiErrorf(kerr.UnknownTopicID, "%s", wire.ErrorText(kerr.UnknownTopicID.Code))
		}
		switch describe, remove := client.MayDelete(t.Name); {
		case !remove && describe:
			return t, refusal
		case !remove:
			return nil, refusal
		case describe && named[deletionKey{name: t.Name}] == 1:
			return nil, nil
		}
		return t, nil
	}
	t := im.Topic(*asked.Topic)
	switch describe, remove := client.MayDelete(*asked.Topic); {
	case !describe, t != nil && !remove:
		return nil, refusal
	case t == nil:
		return nil, apiErrorf(kerr.UnknownTopicOrPartition, "%s", wire.ErrorText(kerr.UnknownTopicOrPartition.Code))
	case named[deletionKey{id: t.ID}] > 0:
		return nil, apiErrorf(kerr.InvalidRequest, "The provided topic name maps to an ID that was already supplied.")
	}
	return t, nil
}
