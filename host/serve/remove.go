package serve

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/setup"
)

// Remove deletes users' SCRAM credentials, ACLs and quotas, and waits until this process's brokers have applied the
// change. Write ACLs and quotas as in Config; quota values are ignored. Entries that don't exist are skipped.
func (c *Cluster) Remove(ctx context.Context, users, acls, quotas []string) error {
	var gone setup.Setup
	var errs []error
	for _, name := range users {
		gone.Users = append(gone.Users, setup.User{Name: name})
	}
	for _, text := range acls {
		a, err := setup.ParseACL(text)
		gone.ACLs, errs = append(gone.ACLs, a), append(errs, err)
	}
	for _, text := range quotas {
		q, err := setup.ParseQuota(text)
		gone.Quotas, errs = append(gone.Quotas, q), append(errs, err)
	}
	if err := errors.Join(errs...); err != nil || gone.Empty() {
		return err
	}
	var list []kmsg.Request
	find := func(b *kafka.Broker) { list = removals(&gone, b.Image()) }
	if err := c.ask(c.IDs()[0], find); err != nil {
		return err
	}
	if err := c.send(ctx, list...); err != nil {
		return err
	}
	return c.poll(ctx, func() (missing []string, err error) {
		for _, id := range c.IDs() {
			if err := c.ask(id, find); err != nil {
				return nil, err
			}
			if len(list) > 0 {
				missing = append(missing, fmt.Sprintf("broker %d still has removed users, ACLs or quotas", id))
			}
		}
		return missing, nil
	})
}

// removals returns the requests that delete those parts of a setup that an image has.
func removals(gone *setup.Setup, im *image.Image) (list []kmsg.Request) {
	for _, u := range gone.Users {
		for _, mechanism := range setup.Mechanisms { // a request may name a user only once
			if im.Credential(u.Name, mechanism) != nil {
				list = append(list, &kmsg.AlterUserSCRAMCredentialsRequest{Deletions: []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: u.Name, Mechanism: mechanism}}})
			}
		}
	}
	stored := map[image.AccessControlEntry]bool{}
	for _, entry := range im.ACLs() {
		e := *entry
		e.ID = image.UUID{}
		stored[e] = true
	}
	var filters []kmsg.DeleteACLsRequestFilter
	for _, a := range gone.ACLs {
		if slices.ContainsFunc(a.Entries(), func(e image.AccessControlEntry) bool { return stored[e] }) {
			filters = append(filters, a.Filters()...)
		}
	}
	for part := range slices.Chunk(filters, perRequest) {
		list = append(list, &kmsg.DeleteACLsRequest{Version: 3, Filters: part})
	}
	for _, q := range gone.Quotas {
		if slices.ContainsFunc(q.Limits, func(l setup.Limit) bool { return im.ClientQuota(q.Entity(), l.Name) != nil }) {
			list = append(list, &kmsg.AlterClientQuotasRequest{Version: 1, Entries: []kmsg.AlterClientQuotasRequestEntry{q.Entry(true)}})
		}
	}
	return list
}
