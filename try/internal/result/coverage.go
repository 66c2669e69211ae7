package result

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/xslices"
	"trial/try/internal/result/compare"
	"trial/try/internal/spec"
)

// Comparison says how much of the result of a run was compared.
type Comparison struct {
	Extent         extent
	Scopes         []compare.Scope
	OnlyWithFaults []compare.Part
	Unknown        []string // places without a reader in which services may keep results
	Gaps           []string // they make a pass incomplete
}

type extent int

// The extents of a comparison, and their number.
const (
	uncompared extent = iota
	Whole
	Partly   // some units have an unknown outcome
	Excepted // by Promise.Unless
	Extents
)

func (c *Comparison) noteUnread(p *spec.Promise, x reading) {
	for _, service := range x.unreadServices() {
		if !slices.Contains(p.Rules.Ignore, service) {
			why := strings.Join(strings.Fields(x.unread[service].Error()), " ")
			c.Gaps = xslices.AppendNew(c.Gaps, fmt.Sprintf("the database of %s was not read (%s)", service, why))
		}
	}
}

func (c *Comparison) noteFailed(err error) {
	c.Extent, c.Gaps = uncompared, xslices.AppendNew(c.Gaps, fmt.Sprintf("a result was not compared, because its load fails without faults (%v)", err))
}
