package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"trial/engine/kafka/setup"
	"trial/host/serve"
	"trial/internal/file/textfile"
)

// applied lists the users, ACLs and quotas that a start has set, so that the next start can remove those
// that the files no longer have. Each text has one operation or one quota.
type applied struct {
	Users  []string `json:"users"`
	ACLs   []string `json:"acls"`
	Quotas []string `json:"quotas"` // see quotaKeys
}

const appliedFile = "applied.json"

// appliedOf lists what a config sets. It skips invalid texts, which serve.Start reports.
func appliedOf(cfg *serve.Config) (a applied) {
	for _, u := range cfg.Users {
		a.Users = append(a.Users, u.Name)
	}
	for _, text := range cfg.ACLs {
		acl, _ := setup.ParseACL(text)
		for i := range acl.Operations {
			one := acl
			one.Operations = acl.Operations[i : i+1]
			a.ACLs = append(a.ACLs, one.String())
		}
	}
	a.Quotas = quotaKeys(cfg.Quotas)
	return a
}

// quotaKey returns the text of one limit of a quota, with the value 1, so that equal keys mean the same limit.
func quotaKey(q setup.Quota, l setup.Limit) string {
	q.Limits = []setup.Limit{{Name: l.Name, Value: 1}}
	return q.String()
}

func quotaKeys(texts []string) (keys []string) {
	for _, text := range texts {
		q, _ := setup.ParseQuota(text)
		for _, l := range q.Limits {
			keys = append(keys, quotaKey(q, l))
		}
	}
	return keys
}

// addQuotas adds the limits that the texts do not set yet.
func addQuotas(texts []string, more []setup.Quota) []string {
	has := quotaKeys(texts)
	for _, q := range more {
		q.Limits = slices.DeleteFunc(slices.Clone(q.Limits), func(l setup.Limit) bool { return slices.Contains(has, quotaKey(q, l)) })
		if len(q.Limits) > 0 {
			texts = append(texts, q.String())
		}
	}
	return texts
}

// Reconcile removes from the cluster what the previous start or the source of --from has set and this
// start has not, as the User Operator does. Unlike the operator it keeps what clients have set.
func (o *Operator) Reconcile(ctx context.Context, c *serve.Cluster) error {
	a, f, stored := &o.applied, &o.secrets, false
	for _, dir := range []string{f.source, f.dir} {
		if dir == "" {
			continue
		}
		var old applied
		path := filepath.Join(dir, appliedFile)
		switch text, err := textfile.ReadUTF8(path, "this file", 256*textfile.MiB); {
		case errors.Is(err, fs.ErrNotExist):
			continue
		case err != nil:
			return err
		case json.Unmarshal([]byte(text), &old) != nil:
			return fmt.Errorf("%s is damaged; without this file the users, ACLs and quotas of earlier starts stay", path)
		}
		if err := c.Remove(ctx, missing(old.Users, a.Users), missing(old.ACLs, a.ACLs), missing(old.Quotas, a.Quotas)); err != nil {
			return err
		}
		stored = true
	}
	if f.dir == "" || f.temporary || !stored && len(a.Users)+len(a.ACLs)+len(a.Quotas) == 0 {
		return nil
	}
	data, _ := json.MarshalIndent(a, "", "  ") // cannot fail: it has only strings
	_, err := f.write(".", appliedFile, string(data)+"\n")
	return err
}

// missing returns the texts of old that now does not have, each once.
func missing(old, now []string) (out []string) {
	has := map[string]bool{}
	for _, text := range now {
		has[text] = true
	}
	for _, text := range old {
		if !has[text] {
			out, has[text] = append(out, text), true
		}
	}
	return out
}
