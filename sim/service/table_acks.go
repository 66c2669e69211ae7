package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// LostWrites returns the situations in which a leader loses records that it has acknowledged alone. A service with acks=all has none.
// The followers lag only in its output, because a cut would also stop its input or its commits if the same broker has those.
func (s *Service) LostWrites(brokers []string) []Situation {
	if len(s.WeakAcks) == 0 || len(brokers) < 3 {
		return nil
	}
	return xslices.Map(s.leaders(), func(leader string) Situation {
		followers, text := xslices.Filter(brokers, func(name string) bool { return name != leader }), ""
		for _, topic := range s.WeakAcks {
			text += fmt.Sprintf("0s refuse fetch of %s from %s with UNKNOWN_LEADER_EPOCH for 9s; ", topic, strings.Join(followers, ", "))
		}
		return Situation{Name: leader + " restarts while its followers lag", Round: s.roundOf(text+"7s stop "+leader+" for 5s", 0)}
	})
}

func (l *lister) weakAcks() {
	of := *l.of // a fault can name only the topics that exist from the start
	of.WeakAcks = xslices.Filter(of.WeakAcks, func(name string) bool {
		return slices.ContainsFunc(l.Topics, func(t Topic) bool { return t.Name == name })
	})
	for _, x := range of.LostWrites(l.brokers()) {
		l.require(likely, PeerFails, x.Name, "%v", x.Round)
	}
}
