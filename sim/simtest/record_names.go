package simtest

import (
	"regexp"
	"strconv"
	"strings"

	"trial/sim/service/ledger"
)

// recordName is how checkers name a record: by the incarnation of its producer and a number.
var recordName = regexp.MustCompile(`\brecord (\d+)/(\d+)`)

// numbered is how checkers name clients and consumer groups.
var numbered = regexp.MustCompile(`\b(client|group) (\d+)\b`)

// named adds the content of each record to a sentence of a checker, since its number means nothing to the
// author of the test: record 1/217 (key "k", value "order 216"). It replaces the numbers of clients and
// groups by their names.
func (c *Cluster) named(sentence string) string {
	sentence = numbered.ReplaceAllStringFunc(sentence, func(words string) string {
		what, number, _ := strings.Cut(words, " ")
		n, err := strconv.ParseInt(number, 10, 32)
		name := ""
		if err == nil && what == "group" {
			name = c.stage.GroupName(int32(n))
		} else if err == nil {
			name = c.stage.ClientName(int32(n))
		}
		if name == "" {
			return words
		}
		return what + " " + name
	})
	return recordName.ReplaceAllStringFunc(sentence, func(name string) string {
		for _, p := range c.producers {
			for _, s := range p.sent {
				if id := s.s.Record; id != 0 && id.Name() == name {
					return name + ledger.Content(s.Key, s.Value)
				}
			}
		}
		return name
	})
}
