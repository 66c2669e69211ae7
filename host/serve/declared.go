package serve

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/setup"
)

// User is a client with a password.
type User struct{ Name, Password string }

// ParseUser parses NAME:PASSWORD. The password may contain colons.
func ParseUser(text string) (User, error) {
	u, err := setup.ParseUser(text)
	return User(u), err
}

// declared has the topics, users, ACLs and quotas of a Config.
type declared struct {
	setup.Setup
	topics []Topic
}

func (d *declared) empty() bool { return d.Empty() && len(d.topics) == 0 }

// declare reads and checks what the cluster must have. An entry may be repeated, but not with
// other values.
func (c *Config) declare() error {
	d, errs := declared{}, []error{c.checkTLSClients(), c.checkControlToken()}
	for _, t := range c.Topics {
		if i := slices.IndexFunc(d.topics, func(o Topic) bool { return o.Name == t.Name }); i < 0 {
			d.topics, errs = append(d.topics, t), append(errs, t.check())
		} else if !reflect.DeepEqual(d.topics[i], t) {
			errs = append(errs, fmt.Errorf("topic %s is listed twice, with different values", t.Name))
		}
	}
	for _, u := range slices.Concat(c.Users, c.Credentials) {
		if u.Name == nodeUser {
			errs = append(errs, fmt.Errorf("user %q: the nodes have this name; choose another one", u.Name))
		} else if !slices.Contains(d.Users, setup.User(u)) {
			d.Users = append(d.Users, setup.User(u))
		}
	}
	errs = append(errs, d.Validate())
	for _, name := range c.SuperUsers {
		if name = strings.TrimPrefix(name, "User:"); strings.TrimSpace(name) == "" || strings.Contains(name, ";") {
			errs = append(errs, fmt.Errorf("super user %q: write one name without a semicolon, as in admin", name))
		}
	}
	for _, text := range c.ACLs {
		a, err := setup.ParseACL(text)
		d.ACLs, errs = append(d.ACLs, a), append(errs, err)
	}
	values := map[string]float64{}
	for _, text := range c.Quotas {
		q, err := setup.ParseQuota(text)
		d.Quotas, errs = append(d.Quotas, q), append(errs, err)
		for _, l := range q.Limits {
			key := strings.Join([]string{q.User, q.ClientID, q.IP, l.Name}, "\x00")
			if v, ok := values[key]; ok && v != l.Value {
				errs = append(errs, fmt.Errorf("quota %q: %s is listed twice, with different values", text, l.Name))
			}
			values[key] = l.Value
		}
	}
	c.declared = d
	return errors.Join(errs...)
}

// lack is what the metadata does not have yet.
type lack struct {
	topics      []Topic
	configs     []kmsg.IncrementalAlterConfigsRequestResource
	credentials []credential
	acls        []kmsg.CreateACLsRequestCreation
	quotas      []setup.Quota
	replaced    []string // values that exist and will change
}

// credential is that of a user for one mechanism. stored is nil if there is none.
type credential struct {
	user      setup.User
	mechanism int8
	stored    *image.UserCredential
}

// compare returns what an image lacks, or the conflicts with it. All credentials are in the result:
// see checkPasswords.
func (d *declared) compare(im *image.Image) (l lack, conflicts error) {
	for _, t := range d.topics {
		if im.Topic(t.Name) == nil {
			l.topics = append(l.topics, t)
			continue
		}
		unset, err := t.compare(im)
		conflicts = errors.Join(conflicts, err)
		r := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: t.Name}
		for _, name := range unset {
			r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: name, Op: kmsg.IncrementalAlterConfigOpSet, Value: kmsg.StringPtr(t.Configs[name])})
		}
		if len(unset) > 0 {
			l.configs = append(l.configs, r)
		}
	}
	for _, u := range d.Users {
		for _, mechanism := range setup.Mechanisms {
			l.credentials = append(l.credentials, credential{u, mechanism, im.Credential(u.Name, mechanism)})
		}
	}
	entries := map[image.AccessControlEntry]bool{}
	for _, stored := range im.ACLs() {
		e := *stored
		e.ID = image.UUID{}
		entries[e] = true
	}
	for _, a := range d.ACLs {
		creations := a.Creations()
		for i, e := range a.Entries() {
			if !entries[e] {
				entries[e], l.acls = true, append(l.acls, creations[i])
			}
		}
	}
	for _, q := range d.Quotas {
		for _, limit := range q.Limits {
			one := setup.Quota{User: q.User, ClientID: q.ClientID, IP: q.IP, Limits: []setup.Limit{limit}}
			stored := im.ClientQuota(q.Entity(), limit.Name)
			if stored != nil && stored.Value == math.Float64bits(limit.Value) {
				continue
			}
			if l.quotas = append(l.quotas, one); stored != nil {
				l.replaced = append(l.replaced, "the quota "+one.String())
			}
		}
	}
	return l, conflicts
}

// checkPasswords removes the credentials that are stored with the right password. It takes
// milliseconds for each, so it does not run in the event loop of a broker.
func (l *lack) checkPasswords() {
	l.credentials = slices.DeleteFunc(l.credentials, func(c credential) bool {
		if c.stored == nil {
			return false
		}
		want := c.user.Record(c.mechanism, func(salt []byte) { copy(salt, c.stored.Salt) })
		same := bytes.Equal(want.StoredKey, c.stored.StoredKey)
		if what := fmt.Sprintf("the credentials of the user %q", c.user.Name); !same && !slices.Contains(l.replaced, what) {
			l.replaced = append(l.replaced, what)
		}
		return same
	})
}

// String counts what is missing; it is empty if nothing is.
func (l *lack) String() string {
	if len(l.topics)+len(l.configs)+len(l.credentials)+len(l.acls)+len(l.quotas) == 0 {
		return ""
	}
	return fmt.Sprintf("the metadata lacks %d topics, %d credentials, %d ACLs and %d quotas", len(l.topics)+len(l.configs), len(l.credentials), len(l.acls), len(l.quotas))
}
