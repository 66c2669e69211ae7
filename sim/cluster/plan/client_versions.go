package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/client/workload"
)

// thenWord separates the settings of a client from those that change when it restarts.
const thenWord = "then"

// changeable are the settings that may follow thenWord. The checkers rely on the others, such as promise or group, for a
// whole run.
var changeable = []string{
	"protocol", "assignor", "static", "pattern", "resubscribe.ms", "old", "release", "group.session.ms", "max.poll.ms", "txn.timeout.ms",
}

// Versions returns the configurations between which the restarts of a client alternate: the first one, and the one with
// the settings of Then. No version has a Then of its own.
func (c *Client) Versions() []Client {
	first := *c
	first.Then = ""
	if c.Then == "" {
		return []Client{first}
	}
	second, _ := c.changed() // Validate reports the error
	return []Client{first, second}
}

func (c *Client) changed() (Client, error) {
	next := *c
	next.Then = ""
	for word := range strings.FieldsSeq(c.Then) {
		if name, _, _ := strings.Cut(word, "="); !slices.Contains(changeable, name) {
			return next, fmt.Errorf("%s cannot change at a restart; these can: %s", name, strings.Join(changeable, ", "))
		}
	}
	var err error
	next.Config, err = workload.Parse(c.Config.String() + " " + c.Then)
	return next, err
}

func (c *Client) validateThen() error {
	if c.Then == "" {
		return nil
	}
	if c.Role != workload.Worker && c.Role != workload.Transactor {
		return fmt.Errorf("only a worker or a transactor can restart with other settings")
	}
	next, err := c.changed()
	if err != nil {
		return err
	}
	return next.Validate()
}

// ClientVersions returns the versions of all clients. Use it for questions about the whole run, such as the longest timeout.
func (p *Plan) ClientVersions() (list []Client) {
	if !slices.ContainsFunc(p.Clients, func(c Client) bool { return c.Then != "" }) {
		return p.Clients
	}
	for i := range p.Clients {
		list = append(list, p.Clients[i].Versions()...)
	}
	return list
}

// versionGaps returns the clients whose second version needs more than another engine offers.
func (p *Plan) versionGaps() (list []gap) {
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Then == "" {
			continue
		}
		alone := Plan{Engine: p.Engine, Clients: c.Versions()[1:]}
		for _, g := range alone.gaps() {
			g.drop = func() { c.Then = "" }
			list = append(list, g)
		}
	}
	return list
}
