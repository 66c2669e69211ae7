package firstrun

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// eachNode asks one node after the other. After an error, s.via is the node that has failed.
func (s *session) eachNode(f func() error) error {
	for _, s.via = range s.links {
		err := f()
		if err != nil {
			return err
		}
	}
	s.via = s.links[0]
	return nil
}

// askVersions waits until all nodes listen. Every broker has version 0 of ApiVersions.
func (s *session) askVersions() error {
	s.Versions, s.Oldest, s.sent = ask.Versions{}, ask.Versions{}, kmsg.ApiVersions
	err := s.eachNode(func() error {
		return s.insist(startsWithin, func() error {
			r, err := s.via.exchange(kmsg.NewPtrApiVersionsRequest(), respondsWithin)
			if err != nil {
				return err
			}
			resp := r.(*kmsg.ApiVersionsResponse)
			for _, api := range resp.ApiKeys {
				if key := kmsg.Key(api.ApiKey); key.Request() != nil && api.MaxVersion >= 0 {
					s.Versions[key], s.Oldest[key] = min(api.MaxVersion, key.Request().MaxVersion()), max(api.MinVersion, 0)
				}
			}
			if len(resp.ApiKeys) == 0 {
				return cmp.Or(ask.Refusal(resp.ErrorCode, nil), ask.ErrEmpty)
			}
			return nil
		})
	})
	if err != nil {
		return fmt.Errorf("ApiVersions at %v fails for %v: %w. Each node must serve Kafka's protocol at {{.Host}}:{{.Port}}, without TLS or SASL; the key port of node sets {{.Port}}", s.via, startsWithin, err)
	}
	if why := s.Versions.Lacks(ask.ForRecords); why != "" {
		return errors.New(why + "; the clients need these requests of Kafka 0.11")
	}
	return nil
}

// askBrokers waits until the nodes know each other. Some brokers list only a part of the cluster, so askOneCluster decides.
func (s *session) askBrokers() error {
	formed := s.w.Now().Add(worksWithin)
	defer func() {
		if s.Unlisted { // plans do not wait for that
			s.Start -= worksWithin
		}
	}()
	return s.eachNode(func() error {
		err := s.insist(startsWithin, func() error {
			m, err := ask.Metadata(s.send, false)
			if err != nil {
				return err
			} else if len(m.Brokers) < len(s.links) && s.w.Now() < formed {
				return ask.ErrEmpty
			}
			s.Unlisted = s.Unlisted || len(m.Brokers) < len(s.links)
			return nil
		})
		if err != nil {
			return fmt.Errorf("%v names no broker within %v: %s", s.via, startsWithin, s.reason(err))
		}
		return nil
	})
}

// awaitMembers lets nodes that meet through a service finish that. An operator creates topics only afterwards, and a failure
// before that time would keep a run from testing anything.
func (s *session) awaitMembers() error {
	const margin = 2 * clock.Second // other seeds have other times
	if p := s.w.Plan; len(s.links) > 1 && p.Engine.OwnDesign() && plan.HasServices(p) && !s.Unlisted {
		s.w.RunUntil(s.w.Now().Add(margin))
		s.Formed = clock.Duration(s.w.Now()) - s.ServicesStart
	}
	return nil
}

// askOneCluster requires that a client finds the records, whichever node it asks first.
func (s *session) askOneCluster() error {
	err := s.eachNode(func() error { return s.insist(worksWithin, s.findRecords) })
	if err != nil {
		return fmt.Errorf("the nodes are not one cluster: a client of %v does not find the records of a client of %v (%s)", s.via, s.links[0], s.reason(err))
	}
	// Two latencies are the network's. A longer time means that the node has asked a store, which costs much CPU time.
	begun := s.w.Now()
	_, err = s.send(ask.AnyBroker, kmsg.NewPtrMetadataRequest())
	if err != nil {
		return fmt.Errorf("the run needs the metadata of all topics, but %s", s.reason(err))
	}
	if s.w.Now().Sub(begun) >= 4*s.w.Plan.Net.Latency {
		s.PollEvery = 2 * clock.Second
	}
	return nil
}

// measureFailover pauses a leader at the end of the run. Generated outages last as long as its successor has needed, because
// the timeouts of the engine are unknown. Whatever goes wrong here is for the plans to find.
func (s *session) measureFailover() {
	e := s.w.Plan.Engine
	if len(s.links) == 1 || !e.OwnDesign() || e.Promise().OnOneNode() {
		return
	}
	before := s.partition()
	old, begun := cmp.Or(s.byID[before.Leader], s.via), s.w.Now()
	s.via = *xslices.Find(s.links, func(l **link) bool { return *l != old })
	s.w.Target().SetPaused(plan.NodeName(old.node), true)
	err := s.insist(startsWithin, func() error {
		s.w.RunUntil(s.w.Now().Add(s.PollEvery / 4))
		err := s.findLeader()
		if err == nil && s.byID[s.partition().Leader] == old {
			return errSilent
		}
		return err
	})
	if err != nil {
		s.note("no node has replaced a paused leader within %v, so most outages end without a failover", startsWithin)
		return
	}
	s.Failover, s.Epochs = clock.Ms(s.w.Now().Sub(begun).Ms()), s.partition().LeaderEpoch > before.LeaderEpoch
}
