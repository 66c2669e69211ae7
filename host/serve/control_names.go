package serve

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/ondemand"
	"trial/internal/kafka/wire"
	"trial/internal/text/spell"
)

// compile checks a rule and translates it for the engine. It writes names as Kafka does.
func (c *Cluster) compile(r *Rule) (x *ondemand.Rule, warning string, err error) {
	x = &ondemand.Rule{
		Topic: r.Topic, Partitions: slices.Clone(r.Partitions), Client: r.Client, Group: r.Group,
		Delay: clock.Duration(r.Delay), Throttle: clock.Duration(r.Throttle),
	}
	if x.API, err = apiKey(r.API); err != nil {
		return nil, "", err
	}
	r.API = ondemand.APIName(x.API)
	switch {
	case r.Times < 0:
		err = fmt.Errorf("times = %d: write the number of requests that the rule affects, or 0 for all", r.Times)
	case !(r.Probability >= 0 && r.Probability <= 1):
		err = fmt.Errorf("probability = %v: write a number from 0 to 1", r.Probability)
	case r.Delay < 0 || r.Throttle < 0 || clock.Duration(r.Throttle).Ms() > math.MaxInt32:
		err = errors.New("a delay or throttle time is out of range")
	case r.Delay > endless:
		err = errors.New("the delay is out of range")
	case slices.ContainsFunc(r.Partitions, func(p int32) bool { return p < 0 }):
		err = fmt.Errorf("partitions = %v: the numbers of partitions begin with 0", r.Partitions)
	}
	for _, id := range r.Brokers {
		if unknown := c.local(id); unknown != nil {
			err = unknown
		}
	}
	if lacks := x.Lacks(); lacks != "" && err == nil {
		err = fmt.Errorf("%s requests contain no %s", r.API, lacks)
		if lacks == "group" {
			err = fmt.Errorf("%w; choose them by client id", err)
		}
	}
	if err != nil {
		return nil, "", err
	}
	if r.Error != "" {
		if warning, err = r.failure(x); err != nil {
			return nil, "", err
		}
	}
	if absent := c.absent(r); absent != "" {
		warning = strings.TrimPrefix(warning+"; "+absent, "; ")
	}
	return x, warning, nil
}

// absent describes the topic or partition of a rule that does not exist; "" if there is none.
func (c *Cluster) absent(r *Rule) string {
	if r.Topic == "" && len(r.Partitions) == 0 {
		return ""
	}
	im, last := c.newestImage(), int32(-1)
	if len(r.Partitions) > 0 {
		last = slices.Max(r.Partitions)
	}
	switch topic := im.Topic(r.Topic); {
	case r.Topic == "":
		if !slices.ContainsFunc(im.Topics(), func(t *image.Topic) bool { return t.Partition(last) != nil }) {
			return fmt.Sprintf("no topic has a partition %d", last)
		}
	case topic == nil:
		return fmt.Sprintf("topic %s does not exist%s", r.Topic, didYouMean(r.Topic, c.topics()))
	case int(last) >= len(topic.Partitions):
		return fmt.Sprintf("partition %s-%d does not exist; the last one is %[1]s-%[3]d", r.Topic, last, len(topic.Partitions)-1)
	}
	return ""
}

// failure sets the error of a rule.
func (r *Rule) failure(x *ondemand.Rule) (warning string, err error) {
	names := ondemand.ErrorNames()
	wanted := plain(kafkaName(r.Error))
	i := slices.IndexFunc(names, func(name string) bool { return plain(name) == wanted })
	possible := ondemand.Possible(x.API)
	if i < 0 {
		if possible != nil {
			names = possible
		}
		return "", fmt.Errorf("unknown error %q%s", r.Error, didYouMean(r.Error, names))
	}
	r.Error = names[i]
	if x.Error = ondemand.ErrorCode(r.Error); possible == nil {
		return fmt.Sprintf("it is not known here whether Kafka returns %s for %s", r.Error, r.API), nil
	}
	if !slices.Contains(possible, r.Error) {
		return "", fmt.Errorf("%s never fails with %s; possible are %s", r.API, r.Error, strings.Join(possible, ", "))
	}
	return "", nil
}

// kafkaName returns Kafka's name for what some clients print instead: the code of an error, or its earlier name.
func kafkaName(name string) string {
	if code, err := strconv.ParseInt(name, 10, 16); err == nil && code != 0 {
		if known := wire.ErrorName(int16(code)); ondemand.ErrorCode(known) == int16(code) {
			return known
		}
	}
	if plain(name) == plain("NOT_LEADER_FOR_PARTITION") {
		return "NOT_LEADER_OR_FOLLOWER"
	}
	return name
}

func apiKey(name string) (int16, error) {
	var names []string
	for _, key := range kafka.DisturbedAPIs() {
		if names = append(names, ondemand.APIName(key)); plain(name) == plain(ondemand.APIName(key)) {
			return key, nil
		}
	}
	switch plain(name) {
	case "":
		return 0, errors.New("the API is missing, as in Produce")
	case "apiversions", "saslhandshake", "saslauthenticate":
		return 0, fmt.Errorf("there are no rules for %s; pause a broker to make connections fail", name)
	}
	return 0, fmt.Errorf("unknown API %q%s", name, didYouMean(name, names))
}

// plain removes what people write differently in names.
func plain(name string) string {
	return strings.ToLower(strings.NewReplacer("_", "", "-", "").Replace(name))
}

// maxName is the length of the longest name of a topic. maxListed is the maximum number of names in an error.
const maxName, maxListed = 249, 140

// didYouMean suggests the most similar name, or lists all if none is similar.
func didYouMean(word string, known []string) string {
	best, least := "", 1+len(word)/3
	for _, k := range known {
		if len(word) > maxName { // the comparison would take long
			break
		}
		d := spell.Distance(plain(word), plain(k))
		if len(word) > 2 && strings.HasPrefix(plain(k), plain(word)) {
			d = min(d, 1)
		}
		if d < least {
			best, least = k, d
		}
	}
	switch {
	case best != "":
		return "; did you mean " + best + "?"
	case len(known) == 0:
		return ""
	case len(known) > maxListed:
		return fmt.Sprintf("; known are %s and %d more", strings.Join(known[:maxListed], ", "), len(known)-maxListed)
	}
	return "; known are " + strings.Join(known, ", ")
}

// topics returns the names of all topics.
func (c *Cluster) topics() []string {
	names := []string{}
	for _, t := range c.newestImage().Topics() {
		names = append(names, t.Name)
	}
	return names
}
