package workload

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/requests"
)

// RequesterSettings are the settings of a client that sends random requests.
type RequesterSettings struct {
	Replicas int  // of its topics
	Old      bool // it adds partitions to transactions itself, as clients before KIP-890 do
	Configs  bool // it gives its topics configs from Run.TopicConfigs
	Shares   bool // it also sends the requests of share groups and streams groups, and UnregisterController
}

// requester sends random requests of every API, in random versions, one at a time. It reads the topics, groups and
// transactional ids of all clients, and changes only its own. It writes no history: the checkers read its frames.
type requester struct {
	adminBase
	cfg       RequesterSettings
	known     requests.Known
	todo      []kmsg.Key // the rest of a theme
	reads     bool       // the current request has no effect
	node      int32      // gets it, unless another broker is responsible
	token     []byte
	sequences map[sequenceOf]int32
	queue     queueState

	coordinators int8 // kinds of coordinators that it has looked for, see beginRetried
}

// sequenceOf identifies the next sequence number of a producer.
type sequenceOf struct {
	producer  int64
	epoch     int16
	topic     string
	partition int32
}

// RequesterTopics returns the topics that a requester on a node creates, changes and deletes.
func RequesterTopics(node int) []string {
	return []string{"a" + requesterSuffix(node), "b" + requesterSuffix(node)}
}

func requesterSuffix(node int) string { return "-random" + strconv.Itoa(node) }

// requesterSends reports whether a requester uses an API in any theme. The later ones have their own themes.
func requesterSends(key kmsg.Key) bool {
	return key < 76 || key == kmsg.AddRaftVoter || key == kmsg.RemoveRaftVoter
}

// withoutEffect are the APIs that change nothing.
var withoutEffect = []kmsg.Key{
	kmsg.Fetch, kmsg.ListOffsets, kmsg.Metadata, kmsg.OffsetFetch, kmsg.FindCoordinator, kmsg.DescribeGroups, kmsg.ListGroups,
	kmsg.OffsetForLeaderEpoch, kmsg.DescribeACLs, kmsg.DescribeConfigs, kmsg.DescribeLogDirs, kmsg.ListPartitionReassignments,
	kmsg.DescribeClientQuotas, kmsg.DescribeUserSCRAMCredentials, kmsg.DescribeCluster, kmsg.DescribeProducers, kmsg.DescribeTransactions,
	kmsg.ListTransactions, kmsg.ConsumerGroupDescribe, kmsg.ListConfigResources, kmsg.DescribeTopicPartitions,
	kmsg.ShareGroupDescribe, kmsg.DescribeShareGroupOffsets, kmsg.StreamsGroupDescribe,
}

// transactionsV2 has the first versions with the second part of KIP-890.
var transactionsV2 = map[kmsg.Key]int16{kmsg.Produce: 12, kmsg.TxnOffsetCommit: 5, kmsg.EndTxn: 5}

// validating are the APIs that change nothing with ValidateOnly.
var validating = []kmsg.Key{kmsg.CreateTopics, kmsg.CreatePartitions, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs}

func (w *requester) boot() error {
	if err := w.adminBase.boot(); err != nil {
		return err
	}
	own := RequesterTopics(int(w.h.Node()))
	for _, name := range append(w.topics(), own...) {
		w.a.Cluster().Want(name)
	}
	w.known, w.sequences = requests.NewKnown(w.topicID, func() [16]byte { return w.topicID(own[0]) }), map[sequenceOf]int32{}
	return nil
}

func (w *requester) topicID(name string) [16]byte {
	if t, _ := w.a.Cluster().Topic(name); t.ID != (client.TopicID{}) {
		return t.ID
	}
	return [16]byte{15: 77} // of no topic
}

func (w *requester) begin() {
	if w.run.Retries != nil {
		w.beginRetried()
		return
	}
	if w.over() {
		return
	}
	c, req := w.a.Cluster(), w.next()
	if req == nil {
		w.pause(w.begin)
		return
	}
	w.inProgress++
	w.route(req, func(node int32) {
		c.DoVersion(node, req, func(r *client.Reply) {
			w.inProgress--
			w.learn(req, r.Resp)
			w.pause(w.begin)
		})
	})
}

// next returns the next request, or nil if the client cannot send one now.
func (w *requester) next() kmsg.Request {
	brokers := w.a.Cluster().Brokers()
	if len(brokers) == 0 {
		return nil
	}
	if len(w.todo) == 0 {
		w.chooseTheme()
	}
	key := w.todo[0]
	w.todo = w.todo[1:]
	oldest, newest, _ := w.a.Cluster().Versions(key)
	switch key {
	case kmsg.Produce: // brokers advertise older versions, and reject them (KAFKA-18659)
		oldest = max(oldest, 3)
	case kmsg.AddPartitionsToTxn: // the later versions are for brokers
		newest = min(newest, 3)
	case kmsg.SASLHandshake: // after version 0 the frames have no header
		oldest = 1
	}
	// A transaction to which a broker has added a partition must end with a new producer epoch.
	if first, differs := transactionsV2[key]; differs && w.cfg.Old {
		newest = min(newest, first-1)
	} else if key == kmsg.EndTxn {
		oldest = first
	}
	if oldest > newest {
		return nil
	}
	req := key.Request()
	req.SetVersion(int16(w.rng.Between(int64(oldest), int64(newest))))
	w.node, w.known.TimeMs = pick(w.rng, brokers), w.h.WallMs()
	w.reads = slices.Contains(withoutEffect, key) || slices.Contains(validating, key) && w.rng.Chance(1, 4)
	unusual := func(rarity int) bool { return w.reads && w.run.Retries == nil && w.rng.Chance(1, 20*int64(rarity)) }
	g := requests.Generator{IntN: w.rng.Pick, Name: w.name, Override: w.values, Unusual: unusual}
	bind := g.Fill(req)
	requests.Distinct(req)
	bind(&w.known)
	w.confine(req)
	w.confineGroups(req)
	if w.cfg.Configs {
		w.setConfigs(req)
	}
	return req
}

func (w *requester) chooseTheme() {
	themes := requests.Themes
	if w.cfg.Shares && w.run.Retries == nil { // a request in a lost session gets a retriable error for ever
		themes = slices.Concat(themes, groupThemes)
	}
	theme := requests.Choose(themes, w.rng.Pick)
	if theme.Then == nil {
		theme.Then = []kmsg.Key{kmsg.Metadata}
		for key := range kmsg.Key(kmsg.MaxKey + 1) {
			if _, _, served := w.a.Cluster().Versions(key); served && requesterSends(key) {
				theme.Then = append(theme.Then, key)
			}
		}
	}
	w.todo = slices.Clone(theme.First)
	for range w.rng.Between(4, 20) {
		w.todo = append(w.todo, pick(w.rng, theme.Then))
	}
}

// name implements requests.Generator.Name.
func (w *requester) name(letters string) string {
	letter := letters[w.rng.Pick(len(letters)):][:1]
	switch {
	case !w.reads || w.rng.Chance(1, 2):
	case letter == "a":
		return w.topicName(w.rng.Pick(w.numTopics()))
	case letter == "g" && len(w.run.groups) > 0:
		return pick(w.rng, w.run.groups).id
	case letter == "x":
		return w.run.name("x" + strconv.Itoa(1+w.rng.Pick(describedTxnIDs)))
	}
	return letter + requesterSuffix(int(w.h.Node()))
}

// route finds the broker for a request. Some requests go to any broker, as those of a client with outdated metadata do.
func (w *requester) route(req kmsg.Request, send func(node int32)) {
	find := kmsg.NewPtrFindCoordinatorRequest()
	if key := kmsg.Key(req.Key()); key == kmsg.ShareFetch || key == kmsg.ShareAcknowledge {
		send(w.sessionNode())
		return
	}
	id, coordinated := requests.First[string](req, "Group", "Groups", "GroupID", "GroupIDs")
	if txn, has := requests.First[string](req, "TransactionalID", "TransactionalIDs"); has && kmsg.Key(req.Key()) != kmsg.TxnOffsetCommit {
		id, coordinated, find.CoordinatorType = txn, true, 1
	}
	topic, _ := requests.First[string](req, "Topic")
	partition, _ := requests.First[int32](req, "Partition", "Partitions")
	switch leader, _, led := w.a.Cluster().Leader(topic, max(partition, 0)); {
	case w.rng.Chance(1, 10), !coordinated && !led:
		send(w.node)
	case !coordinated:
		send(leader)
	default:
		find.Version, find.CoordinatorKey = 2, id
		w.a.Cluster().DoVersion(w.node, find, func(r *client.Reply) {
			if found, ok := r.Resp.(*kmsg.FindCoordinatorResponse); ok && found.ErrorCode == 0 {
				w.node = found.NodeID
			}
			send(w.node)
		})
	}
}

func (w *requester) learn(req kmsg.Request, resp kmsg.Response) {
	w.known.Learn(resp)
	w.learnGroups(resp)
	switch resp := resp.(type) {
	case *kmsg.CreateTopicsResponse, *kmsg.DeleteTopicsResponse, *kmsg.AlterPartitionAssignmentsResponse:
		w.a.Cluster().RequestUpdate()
	case *kmsg.CreateDelegationTokenResponse:
		w.token = slices.Clone(resp.HMAC)
	case *kmsg.DescribeLogDirsResponse:
		if len(resp.Dirs) > 0 {
			w.known.LogDir = pick(w.rng, resp.Dirs).Dir
		}
	case *kmsg.ProduceResponse:
		for _, sent := range req.(*kmsg.ProduceRequest).Topics {
			for _, t := range resp.Topics {
				for _, p := range t.Partitions {
					if p.ErrorCode == 0 && (t.Topic == sent.Topic || t.TopicID == sent.TopicID) {
						w.sequences[w.sequenceOf(sent.Topic, p.Partition)] += requesterRecords
					}
				}
			}
		}
	}
}

func (w *requester) sequenceOf(topic string, partition int32) sequenceOf {
	return sequenceOf{w.known.Producer, w.known.Epoch, topic, partition}
}
