package setup

import (
	"errors"
	"fmt"
	"slices"

	"trial/engine/kafka/control/image"
)

// Setup is what a cluster starts with.
type Setup struct {
	Users  []User
	ACLs   []ACL
	Quotas []Quota
}

// Empty reports whether there is nothing to set up.
func (s Setup) Empty() bool { return len(s.Users)+len(s.ACLs)+len(s.Quotas) == 0 }

// Validate returns all errors at once.
func (s Setup) Validate() error {
	var errs []error
	for i, u := range s.Users {
		errs = append(errs, u.Validate())
		if slices.ContainsFunc(s.Users[:i], func(o User) bool { return o.Name == u.Name }) {
			errs = append(errs, fmt.Errorf("user %q is listed twice", u.Name))
		}
	}
	for _, a := range s.ACLs {
		errs = append(errs, a.Validate())
	}
	for _, q := range s.Quotas {
		errs = append(errs, q.Validate())
	}
	return errors.Join(errs...)
}

// Records returns the metadata records of a valid setup. random fills salts and ids. An entry that
// several ACLs have gets one record.
func (s Setup) Records(random func([]byte)) []image.Record {
	var out []image.Record
	for _, u := range s.Users {
		for _, mechanism := range Mechanisms {
			out = append(out, u.Record(mechanism, random))
		}
	}
	seen := map[image.AccessControlEntry]bool{}
	for _, a := range s.ACLs {
		for _, e := range a.Entries() {
			if !seen[e] {
				seen[e] = true
				random(e.ID[:])
				out = append(out, &e)
			}
		}
	}
	for _, q := range s.Quotas {
		out = append(out, q.Records()...)
	}
	return out
}
