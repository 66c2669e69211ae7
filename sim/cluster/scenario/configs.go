package scenario

import (
	"cmp"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"trial/client/workload"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// drawnConfig is a broker config with the limits of its values.
type drawnConfig struct {
	def *configs.Def
	configLimit
}

// drawnConfigs are all broker configs with an effect that are not excluded. So a new one is drawn without a change here.
var drawnConfigs = func() (list []drawnConfig) {
	for _, d := range slices.Concat(configs.Brokers(), configs.Own()) {
		if d.Inert || configs.Place(d.Name) || exclusionOf(d.Name) != "" {
			continue
		}
		c := drawnConfig{def: &d}
		if l := xslices.Find(configLimits, func(l *configLimit) bool { return slices.Contains(strings.Fields(l.names), d.Name) }); l != nil {
			c.configLimit = *l
		}
		least, most := d.UsedRange()
		c.least, c.most = cmp.Or(c.least, least), cmp.Or(c.most, most)
		if c.words == nil {
			c.words = d.Words()
		}
		list = append(list, c)
	}
	return list
}()

// exclusionOf returns why drawConfigs never sets a config; "" if it does.
func exclusionOf(name string) string {
	for _, e := range excludedConfigs {
		for _, n := range strings.Fields(e.names) {
			if n == name || strings.HasSuffix(n, ".") && strings.HasPrefix(name, n) {
				return e.why
			}
		}
	}
	return ""
}

// drawConfigs sets some of the broker configs that the plan has not set yet: few in most plans, many in some.
func drawConfigs(p *plan.Plan, s *engine.Stream) {
	in := [...]int64{4, 12, 12, 40}[s.Pick(4)]
	p.Withdraw("auto.create.topics.enable") // it has its default
	for i := range drawnConfigs {
		c := &drawnConfigs[i]
		name := c.def.Name
		own := engine.NewStream(p.Seed, "plan/config/"+name)
		if strings.HasPrefix(name, configs.Prefix) && !isRepaired(p) {
			continue
		}
		if !own.Chance(1, oddsOfConfig(p, name, in)) || p.Setting(name) != "" || c.unless != nil && c.unless(p) {
			continue
		}
		settings, value := p.BrokerSettings(), c.draw(own)
		if settings[name] = value; c.def.Check(value) == nil && configs.CheckTogether(settings) == nil {
			p.Offer(name, value)
		}
	}
	refit(p)
}

// oddsOfConfig raises the odds of a config in the few plans that use its feature. In the others it has no effect.
func oddsOfConfig(p *plan.Plan, name string, in int64) int64 {
	about := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(name, w) })
	}
	randomRequests := slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Requester })
	if about("share.", "deadletterqueue.") && p.Shares() || about(configs.Prefix) || about("streams.", "delegation.", "quota.") && randomRequests {
		return 3
	}
	return in
}

// isDrawnValue reports whether drawConfigs can choose a value for a broker config.
func isDrawnValue(s plan.Setting) bool {
	c := xslices.Find(drawnConfigs, func(c *drawnConfig) bool { return c.def.Name == s.Key })
	if c == nil || len(c.words) > 0 {
		return c != nil && slices.Contains(c.words, s.Value)
	}
	n, err := strconv.ParseInt(s.Value, 10, 64)
	return err == nil && c.least <= n && n <= c.most
}

// draw returns a value. Numbers are at an end of the range, or have a random number of digits. Small ones are more frequent,
// because a short run reaches only them.
func (c *drawnConfig) draw(s *engine.Stream) string {
	if len(c.words) > 0 {
		return c.words[s.Pick(len(c.words))]
	}
	const smallBits = 14
	span := uint64(c.most) - uint64(c.least)
	size := bits.Len64(span)
	switch s.Pick(8) {
	case 0:
		return strconv.FormatInt(c.least, 10)
	case 1:
		return strconv.FormatInt(c.most, 10)
	case 2, 3, 4, 5:
		size = min(size, smallBits)
	}
	return strconv.FormatInt(c.least+int64(min(span, s.Uint64()>>(64-s.Between(1, int64(size))))), 10)
}
