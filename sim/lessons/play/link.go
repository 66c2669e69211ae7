package play

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"trial/clock"
	"trial/sim/cluster/plan"
)

// link returns the session as the fragment of an address: story=acks&seed=0x2a&do=6s+kill+n1&at=9.5s&paused.
func (s *Session) link() string {
	parts := []string{"story=" + url.QueryEscape(s.entry.Name), "seed=" + plan.SeedString(s.entry.Plan.Seed)}
	if s.entry.Name == "" {
		parts = []string{"plan=" + url.QueryEscape(s.entry.Plan.String())}
	}
	for _, a := range s.own {
		parts = append(parts, "do="+url.QueryEscape(a.String()))
	}
	at := s.stage.Now()
	if s.target != 0 && !s.settled {
		at = s.target
	}
	if parts = append(parts, "at="+at.String()); s.speed == 0 {
		parts = append(parts, "paused")
	} else if s.speed != 1 {
		parts = append(parts, fmt.Sprint("speed=", s.speed))
	}
	return strings.Join(parts, "&")
}

// restore starts the session of a link. A wrong link changes nothing.
func (s *Session) restore(link string) error {
	q, err := url.ParseQuery(link)
	if err != nil {
		return err
	}
	var e Entry
	if q.Has("plan") {
		e.Plan, err = plan.ParsePlan(q.Get("plan"))
	} else {
		e, err = s.story(q.Get("story"))
	}
	if err == nil && q.Has("seed") {
		e.Plan.Seed, err = plan.ParseSeed(q.Get("seed"))
	}
	var at clock.Duration
	if err == nil && q.Has("at") {
		at, err = clock.Parse(q.Get("at"))
	}
	speed := 1.0
	if q.Has("paused") {
		speed = 0
	} else if err == nil && q.Has("speed") {
		speed, err = strconv.ParseFloat(q.Get("speed"), 64)
	}
	if err = cmp.Or(err, checkSpeed(speed)); err != nil {
		return err
	}
	own := make([]plan.Action, len(q["do"]))
	for i, line := range q["do"] {
		if own[i], err = plan.ParseTimedAction(line); err != nil {
			return fmt.Errorf("do %s: %w", line, err)
		}
	}
	if at < 0 || at > longest {
		return errNotInSession
	}
	if err := s.begin(e, own); err != nil {
		return err
	}
	if s.speed, s.pace = speed, speed; at > 0 {
		s.target, s.settled = clock.Instant(at), false
	}
	return nil
}
