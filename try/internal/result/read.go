package result

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/compare"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/stores"
)

// findStores notes the databases, so that one that a fault has ended is not taken for empty.
func (c *Reader) findStores() {
	for _, m := range c.w.Machines {
		if s, found := c.w.StoreOn(m); found {
			c.stores[m.Name()] = []stores.Store{s}
			continue
		}
		for _, file := range m.VolumeFiles(stores.SQLiteHeader) {
			c.stores[m.Name()] = xslices.AppendNew(c.stores[m.Name()], stores.Store{Kind: stores.SQLite, Detail: file})
		}
	}
}

// readTables reads all databases. The name of a table begins with that of its service.
func (c *Reader) readTables() {
	c.findStores()
	c.tables, c.unread = map[string]promise.Records{}, map[string]error{}
	for _, m := range c.w.Machines {
		err := c.readTablesOn(m)
		if err != nil {
			c.unread[m.Service.Name] = err
		}
	}
}

// unknownStores notes what the services keep where Trial has no reader. It returns a gap for each well-known store.
func (c *Reader) unknownStores(p *spec.Promise) (gaps []verdict.Shortfall) {
	told := &c.Comparison
	for _, v := range c.w.Spec.Services {
		machines := c.w.Services[v.Name].Machines()
		isRead := slices.ContainsFunc(machines, func(m *linux.Machine) bool { return c.stores[m.Name()] != nil })
		switch {
		case isRead || v.Job || p.On == v.Name || slices.Contains(p.Rules.Ignore, v.Name):
		case v.IsStore():
			gaps = append(gaps, unreadDatabase(v.Name, "Trial has no reader for it; same-result takes one with rows: and on:"))
		case v.Single:
			told.Unknown = xslices.AppendNew(told.Unknown, "what "+v.Name+" stores")
		case slices.ContainsFunc(machines, func(m *linux.Machine) bool { return m.VolumeUse().Writes > 0 }):
			told.Unknown = xslices.AppendNew(told.Unknown, "the files of "+v.Name)
		}
	}
	return gaps
}

// replicatedError is the error for a service whose replicas each have a database. Faults change which of them gets a record.
type replicatedError struct{}

func (replicatedError) Error() string { return "each of its replicas has its own" }

func (c *Reader) readTablesOn(m *linux.Machine) error {
	service := m.Service.Name
	if p := c.w.Spec.SameResult(); p != nil && p.Rows != nil && p.On == service {
		lines, err := c.w.OutputOf(m, c.w.Spec.Expand(m, p.Rows))
		c.w.AbortIfLacking(m, "the command of rows", err)
		for _, line := range lines {
			c.tables[service+".rows"] = append(c.tables[service+".rows"], ledger.Text(c.w.Now(), "", line, nil))
		}
		return err
	}
	for _, s := range c.stores[m.Name()] {
		if len(m.Service.Machines()) > 1 {
			return replicatedError{}
		}
		lines, err := c.w.OutputOf(m, s.Dump())
		if err != nil {
			return err
		}
		for _, x := range stores.Rows(lines) {
			name, row := service+"."+x.Table, ledger.Text(c.w.Now(), "", x.JSON, nil)
			if s.Kind == stores.Redis {
				name, row.Key = service+"."+compare.Pattern(x.Table), x.Table
			}
			c.tables[name] = append(c.tables[name], row)
		}
	}
	return nil
}

// Reading is the result of a run at one time.
type Reading struct {
	compare.Result
	unread map[string]error // see outputs
}

func (x Reading) unreadServices() []string { return slices.Sorted(maps.Keys(x.unread)) }

func unreadDatabase(service, why string) verdict.Shortfall {
	return verdict.Shortfall{Code: "database-unread", Subject: "reading of the database of " + service, Text: fmt.Sprintf("the database of %s was not read (%s)", service, why)}
}

// gaps returns a shortfall for each database that was not read, unless a promise ignores it.
func (x Reading) gaps(p *spec.Promise) (list []verdict.Shortfall) {
	for _, service := range x.unreadServices() {
		if !slices.Contains(p.Rules.Ignore, service) {
			why := strings.Join(strings.Fields(x.unread[service].Error()), " ")
			list = append(list, unreadDatabase(service, why))
		}
	}
	return list
}

// readResult returns the result so far.
func (c *Reader) readResult() Reading {
	c.readTables()
	o, all := &c.effects.Outputs, compare.Result{}
	mask := &compare.Mask{Epoch: c.w.Epoch, Machines: xslices.Map(c.w.Machines, (*linux.Machine).Name)}
	add := func(kind compare.Kind, name string, row compare.Row) {
		p := compare.Part{Kind: kind, Name: name}
		all[p] = append(all[p], row)
	}
	for _, topic := range o.Topics {
		last, kind := map[string]compare.Row{}, c.kindOfLastValues(topic)
		for _, x := range o.Records[topic] {
			last[x.Key] = mask.Row(x.Key, x.Value)
			add(compare.Topic, topic, last[x.Key])
		}
		for _, key := range slices.Sorted(maps.Keys(last)) {
			if key != "" {
				add(kind, topic, last[key])
			}
		}
	}
	for _, x := range o.Calls {
		add(compare.Calls, compare.Pattern(x.Key), mask.Row(x.Key, cmp.Or(x.Value, "{}")))
	}
	for name, rows := range c.tables {
		for _, x := range rows {
			add(compare.Table, name, mask.Row(x.Key, x.Value))
		}
	}
	return Reading{all, c.unread}
}

func (c *Reader) kindOfLastValues(topic string) compare.Kind {
	for _, t := range c.w.Stage.Topics() {
		for _, config := range t.Configs {
			if t.Name == topic && config.Key == "cleanup.policy" && strings.Contains(config.Value, "compact") {
				return compare.Compacted
			}
		}
	}
	return compare.LastValues
}
