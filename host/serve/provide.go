package serve

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/setup"
	"trial/internal/kafka/xkerr"
)

const (
	// othersLimit is the time for which new topics wait for brokers in other processes, so that these
	// get replicas, too.
	othersLimit = 2 * time.Second
	// perRequest limits the partitions and entries of a request: the controller writes at most 10,000
	// records at once.
	perRequest = 2000
)

// provide gives the cluster the declared topics, users, ACLs and quotas, and waits until the brokers
// of this process have them. After a conflict nothing has changed.
func (c *Cluster) provide(ctx context.Context) error {
	if c.cfg.declared.empty() && c.cfg.From == "" {
		return nil
	}
	l, offset, err := c.lack()
	if err != nil {
		return err
	}
	for _, what := range l.replaced {
		c.cfg.log().Info("replacing the stored value with " + what)
	}
	if l.String() != "" {
		if err := c.createTopics(ctx, l.topics); err != nil {
			return err
		}
		if err := c.send(ctx, l.requests()...); err != nil {
			return err
		}
		now := l
		err = c.poll(ctx, func() (missing []string, err error) {
			var at int64
			if err := c.ask(c.nodes[0].id, func(b *kafka.Broker) { at = b.Image().Offset() }); err != nil {
				return nil, err
			}
			if at != offset {
				now, offset, err = c.lack()
			}
			if text := now.String(); text != "" {
				missing = []string{text}
			}
			return missing, err
		})
		if err != nil {
			return err
		}
	}
	return c.poll(ctx, func() ([]string, error) { return c.withoutLeaders(offset, l.topics) })
}

// ask runs f with a broker that is starting.
func (c *Cluster) ask(id int32, f func(*kafka.Broker)) error {
	if c.Do(id, f) != nil {
		return fmt.Errorf("broker %d %w: %w", id, ErrEnded, c.whyEnded(id))
	}
	return nil
}

// lack compares the declarations with the metadata of the first broker, which ends at offset.
func (c *Cluster) lack() (l lack, offset int64, err error) {
	ended := c.ask(c.nodes[0].id, func(b *kafka.Broker) {
		l, err = c.cfg.declared.compare(b.Image())
		offset = b.Image().Offset()
	})
	l.checkPasswords()
	return l, offset, errors.Join(ended, err)
}

// withoutLeaders lists the brokers that do not have the metadata up to offset, or are not yet the
// leaders that it names. New topics must have leaders. An old one may have none, for example after
// a disk has failed, and the cluster must start nevertheless.
func (c *Cluster) withoutLeaders(offset int64, created []Topic) (missing []string, err error) {
	for _, id := range c.IDs() {
		why := ""
		err := c.ask(id, func(b *kafka.Broker) {
			im := b.Image()
			if im.Offset() < offset {
				why = "does not have the current metadata"
				return
			}
			for _, t := range created {
				if topic := im.Topic(t.Name); topic != nil && slices.ContainsFunc(topic.Partitions, func(p *image.Partition) bool { return p.Leader < 0 }) {
					why = "has no leader for the topic " + t.Name
				}
			}
			for _, r := range b.Replicas() {
				if p := im.Partition(r.Topic, r.Partition); p != nil && (r.Phase == "opening" || r.Phase == "online" && p.Leader == id && !r.Leading) {
					why = fmt.Sprintf("has not opened %s-%d", r.Topic, r.Partition)
				}
			}
		})
		if err != nil {
			return nil, err
		}
		if why != "" {
			missing = append(missing, fmt.Sprintf("broker %d %s", id, why))
		}
	}
	return missing, nil
}

// requests returns the requests for everything but new topics.
func (l *lack) requests() (list []kmsg.Request) {
	for part := range slices.Chunk(l.configs, perRequest/50) {
		list = append(list, &kmsg.IncrementalAlterConfigsRequest{Version: 1, Resources: part})
	}
	for _, mechanism := range setup.Mechanisms { // a request may name a user only once
		var all []kmsg.AlterUserSCRAMCredentialsRequestUpsertion
		for _, c := range l.credentials {
			if c.mechanism == mechanism {
				all = append(all, c.user.Upsertion(mechanism, func(salt []byte) { _, _ = rand.Read(salt) })) // never fails
			}
		}
		for part := range slices.Chunk(all, perRequest) {
			list = append(list, &kmsg.AlterUserSCRAMCredentialsRequest{Upsertions: part})
		}
	}
	for part := range slices.Chunk(l.acls, perRequest) {
		list = append(list, &kmsg.CreateACLsRequest{Version: 3, Creations: part})
	}
	for _, q := range l.quotas { // a request may name an entity only once
		list = append(list, &kmsg.AlterClientQuotasRequest{Version: 1, Entries: []kmsg.AlterClientQuotasRequestEntry{q.Entry(false)}})
	}
	return list
}

// createTopics creates topics. If brokers of other processes are missing for the replicas, it waits
// for them.
func (c *Cluster) createTopics(ctx context.Context, topics []Topic) error {
	if len(topics) == 0 {
		return nil
	}
	c.awaitPeers(ctx)
	var list []kmsg.Request
	var req *kmsg.CreateTopicsRequest
	size := 0
	for _, t := range topics {
		cost := max(t.Partitions, 50) + len(t.Configs)
		if size += cost; req == nil || size > perRequest {
			// In version 5 controller_mutation_rate rejects no topic.
			req, size = &kmsg.CreateTopicsRequest{Version: 5, TimeoutMillis: int32(startLimit.Milliseconds())}, cost
			list = append(list, req)
		}
		req.Topics = append(req.Topics, t.creation())
	}
	alone := c.cfg.allInProcess() || c.cfg.identity != nil && c.cfg.identity.onlyVoter()
	var last error
	tried := -1 // number of serving brokers at the last attempt
	return c.poll(ctx, func() ([]string, error) {
		// A broker that is registered and does not serve yet would get replicas, but no leaderships.
		serving := 0
		err := c.ask(c.nodes[0].id, func(b *kafka.Broker) {
			for _, other := range b.Image().Brokers() {
				if other.Active() {
					serving++
				}
			}
		})
		if err != nil {
			return nil, err
		}
		if serving != tried {
			if tried, last = serving, c.send(ctx, list...); alone || !errors.Is(last, kerr.InvalidReplicationFactor) {
				return nil, last
			}
			c.cfg.log().Info("waiting for more brokers: " + last.Error())
		}
		return []string{last.Error()}, nil
	})
}

// awaitPeers waits up to othersLimit until all peers serve.
func (c *Cluster) awaitPeers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, othersLimit)
	defer cancel()
	_ = c.poll(ctx, func() (missing []string, err error) { // the next request reports an error
		err = c.ask(c.nodes[0].id, func(b *kafka.Broker) {
			for _, p := range c.cfg.Peers {
				if other := b.Image().Broker(p.ID); other == nil || !other.Active() {
					missing = append(missing, p.Addr())
				}
			}
		})
		return missing, err
	})
}

// send sends requests to the active controller, one after the other. It returns the first error.
func (c *Cluster) send(ctx context.Context, list ...kmsg.Request) error {
	id := c.nodes[0].id
	n, err := c.node(id)
	if err != nil {
		return err
	}
	for _, req := range list {
		done := make(chan error, 1)
		err := c.ask(id, func(b *kafka.Broker) {
			b.Administer(req, func(resp kmsg.Response, err error) {
				if err == nil {
					err = refusal(resp)
				}
				done <- err
			})
		})
		if err == nil {
			select {
			case err = <-done:
			case <-n.Done():
				err = fmt.Errorf("broker %d %w: %w", id, ErrEnded, c.whyEnded(id))
			case <-ctx.Done():
				err = fmt.Errorf("start was canceled: %w", ctx.Err())
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refused is an error in a response of the controller.
type refused struct {
	what, why string
	code      error
}

func (r refused) Error() string { return r.what + ": " + r.why }
func (r refused) Unwrap() error { return r.code }

// refusal returns the errors in a response. Another node may have created a topic first.
func refusal(resp kmsg.Response) (all error) {
	add := func(what string, code int16, message *string) {
		if err := xkerr.ErrorForCode(code); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			r := refused{what, err.Error(), err}
			if message != nil {
				r.why = *message
			}
			all = errors.Join(all, r)
		}
	}
	switch resp := resp.(type) {
	case *kmsg.CreateTopicsResponse:
		for _, t := range resp.Topics {
			add("topic "+t.Topic, t.ErrorCode, t.ErrorMessage)
		}
	case *kmsg.IncrementalAlterConfigsResponse:
		for _, r := range resp.Resources {
			add("topic "+r.ResourceName, r.ErrorCode, r.ErrorMessage)
		}
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		for _, r := range resp.Results {
			add("user "+r.User, r.ErrorCode, r.ErrorMessage)
		}
	case *kmsg.CreateACLsResponse:
		for _, r := range resp.Results {
			add("ACL", r.ErrorCode, r.ErrorMessage)
		}
	case *kmsg.AlterClientQuotasResponse:
		for _, e := range resp.Entries {
			add("quota", e.ErrorCode, e.ErrorMessage)
		}
	}
	return all
}
