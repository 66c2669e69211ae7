package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
)

// Assignment has the replicas of each partition, with the preferred leader first. Its text is that of
// kafka-topics.sh --replica-assignment, as in 1:2:3,2:3:1.
type Assignment [][]int32

// String returns the text of the assignment.
func (a Assignment) String() string {
	return strings.Join(xslices.Map(a, func(replicas []int32) string {
		return strings.Join(xslices.Map(replicas, func(id int32) string { return strconv.Itoa(int(id)) }), ":")
	}), ",")
}

func parseAssignment(text string) (a Assignment, err error) {
	for partition := range strings.SplitSeq(text, ",") {
		var replicas []int32
		for word := range strings.SplitSeq(partition, ":") {
			id, err := strconv.ParseInt(word, 10, 32)
			if err != nil {
				return nil, fmt.Errorf("%q is not a list of broker ids, such as 1:2:3", partition)
			}
			replicas = append(replicas, int32(id))
		}
		a = append(a, replicas)
	}
	return a, nil
}

// checkAssignment returns an error unless each partition is on count different brokers.
func (p *Plan) checkAssignment(a Assignment, count int32) error {
	hosts := p.Hosts()
	for _, replicas := range a {
		named := xslices.Count(hosts, func(id int32) bool { return slices.Contains(replicas, id) })
		if len(replicas) != int(count) || named != int(count) {
			return fmt.Errorf("the replica list %v must have %d different brokers, one for each replica; the broker ids are %v", Assignment{replicas}, count, hosts)
		}
	}
	return nil
}

// Replicas returns the target of a "reassign" action, or nil if the action cancels a reassignment.
func (a *Action) Replicas() ([]int32, error) {
	if a.Args[1] == "cancel" {
		return nil, nil
	}
	to, err := parseAssignment(a.Args[1])
	if err != nil || len(to) != 1 {
		return nil, fmt.Errorf("write, for example: %s", verb(a.Verb).example)
	}
	return to[0], nil
}

// reassign checks a "reassign" action.
func (c *Cast) reassign(a *Action) error {
	name, partition := SplitPartition(a.Args[0])
	t, err := c.topic(name)
	if err != nil {
		return err
	}
	if partition < 0 || partition >= t.Partitions {
		return fmt.Errorf("there is no partition %s; topic %s has %d", a.Args[0], name, t.Partitions)
	}
	replicas, err := a.Replicas()
	if replicas == nil {
		return err
	}
	return c.plan.checkAssignment(Assignment{replicas}, int32(len(replicas)))
}
