package run

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
)

// scriptProducer is a producer, with the number of results that the script has already printed.
type scriptProducer struct {
	p    *scripted.Producer
	told []bool
}

// scriptConsumer is the same for a consumer.
type scriptConsumer struct {
	c    *scripted.Consumer
	told int
}

// produce sends records: produce p1 t-0 acks=all a b. The config=value words of the first command
// are the configs of the producer. Without a partition the key determines it: produce p1 t
// key:value.
func (p *play) produce(args []string) error {
	if len(args) < 3 {
		return errors.New("produce p1 t-0 [acks=all ...] VALUE ...")
	}
	var configs, values []string
	for _, a := range args[2:] {
		if strings.Contains(a, "=") {
			configs = append(configs, a)
		} else {
			values = append(values, a)
		}
	}
	c, err := p.producer(args[0], configs)
	if err != nil {
		return err
	}
	topic, partition := plan.SplitPartition(args[1])
	for _, v := range values {
		var key []byte
		if k, value, keyed := strings.Cut(v, ":"); keyed {
			key, v = []byte(k), value
		}
		c.p.Send(topic, partition, key, []byte(v))
		c.told = append(c.told, false)
	}
	return nil
}

// declare starts a producer without sending a record: producer p1 acks=all.
func (p *play) declare(args []string) error {
	if len(args) == 0 {
		return errors.New("producer p1 [acks=all ...]")
	}
	_, err := p.producer(args[0], args[1:])
	return err
}

func (p *play) producer(name string, configs []string) (*scriptProducer, error) {
	for _, c := range p.producers {
		if c.p.Name() == name {
			if len(configs) > 0 {
				return nil, fmt.Errorf("%s has its configs already", name)
			}
			return c, nil
		}
	}
	for _, a := range configs {
		if err := configure(&client.ProducerConfig{}, a); err != nil {
			return nil, err
		}
	}
	made, err := p.s.Producer(name, func(cfg *client.ProducerConfig) {
		cfg.AllowAutoTopicCreation = true // the default of the Java producer
		for _, a := range configs {
			_ = configure(cfg, a) // the error was checked above
		}
		// As in Kafka, idempotence is enabled unless another config excludes it.
		cfg.EnableIdempotence = cfg.Acks == client.AcksAll && cfg.Retries > 0
		cfg.DeliveryTimeout = max(cfg.DeliveryTimeout, cfg.Linger+cfg.RequestTimeout)
	})
	if err != nil {
		return nil, err
	}
	c := &scriptProducer{p: made}
	p.producers = append(p.producers, c)
	return c, nil
}

func configure(cfg *client.ProducerConfig, a string) error {
	key, value, _ := strings.Cut(a, "=")
	if key == "acks" {
		acks, ok := map[string]client.Acks{"0": client.AcksNone, "1": client.AcksLeader, "all": client.AcksAll}[value]
		if !ok {
			return fmt.Errorf("acks=%s is none of 0, 1, all", value)
		}
		cfg.Acks = acks
		return nil
	}
	n, err := strconv.ParseInt(value, 10, 32)
	if err != nil {
		return err
	}
	switch key {
	case "retries":
		cfg.Retries = int32(n)
	case "request.timeout.ms":
		cfg.RequestTimeout = clock.Ms(n)
	case "delivery.timeout.ms":
		cfg.DeliveryTimeout = clock.Ms(n)
	default:
		return fmt.Errorf("no story needs the producer config %s yet", key)
	}
	return nil
}

// tell prints the results of records, in the order in which they were sent.
func (c *scriptProducer) tell(l *lines) {
	for i, m := range c.p.Sent() {
		if c.told[i] || !m.Done() {
			continue
		}
		c.told[i] = true
		what, text := "ack", fmt.Sprintf("%s@%d", m.Value, m.Offset)
		if m.Offset < 0 {
			text = string(m.Value)
		}
		if m.Outcome != history.OK {
			what, text = "unknown", string(m.Value)
			if m.Outcome == history.Fail {
				what = "refused"
			}
			text += " " + said(client.Code(m.Err))
		}
		l.word(scriptLine{rank: rankClient, who: c.p.Name(), part: plan.PartitionName(m.Topic, m.Partition), what: what, text: text})
	}
}

// consume makes a consumer read a partition from its start: consume c1 t-0.
func (p *play) consume(args []string) error {
	if len(args) != 2 {
		return errors.New("consume c1 t-0")
	}
	c, err := p.consumer(args[0])
	if err != nil {
		return err
	}
	topic, partition := plan.SplitPartition(args[1])
	c.Assign(topic, partition, scripted.FromStart)
	return nil
}

func (p *play) consumer(name string) (*scripted.Consumer, error) {
	for _, c := range p.consumers {
		if c.c.Name() == name {
			return c.c, nil
		}
	}
	c, err := p.s.Consumer(name)
	if err != nil {
		return nil, err
	}
	p.consumers = append(p.consumers, &scriptConsumer{c: c})
	return c, nil
}

func (c *scriptConsumer) tell(l *lines) {
	records := c.c.Records()
	for _, r := range records[c.told:] {
		l.word(scriptLine{
			rank: rankClient, who: c.c.Name(), part: plan.PartitionName(r.Topic, r.Partition), what: "read", text: fmt.Sprintf("%s@%d", r.Value, r.Offset),
		})
	}
	c.told = len(records)
}

// word adds a word to the last line if that has the same beginning.
func (l *lines) word(s scriptLine) {
	if n := len(l.list); n > 0 && s.what != "refused" && s.what != "unknown" {
		if p := &l.list[n-1]; p.who == s.who && p.part == s.part && p.what == s.what {
			p.text += " " + s.text
			return
		}
	}
	l.add(s)
}
