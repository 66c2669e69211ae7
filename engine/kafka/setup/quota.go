package setup

import (
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

// Quota limits a user, a client id, both together, or an IP address. Its text is
//
//	[user NAME] [client-id NAME] [ip ADDRESS] QUOTA=VALUE...
//
// as in "user alice producer_byte_rate=1048576". The name * is the default for all without a quota of their own.
type Quota struct {
	User, ClientID, IP string // empty: not part of the entity; Default
	Limits             []Limit
}

// Default is the name of the default entity of a type.
const Default = "*"

// Limit is the value of one quota, such as producer_byte_rate.
type Limit struct {
	Name  string
	Value float64
}

const (
	quotaForm      = `write a user, client-id or ip, and values, as in "user alice producer_byte_rate=1048576"`
	connectionRate = "connection_creation_rate"
)

// clientLimits are the quotas of users and client ids. The first two are whole numbers (QuotaConfig).
var clientLimits = []string{"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"}

// part is one name of an entity.
type part struct {
	typ  string
	name *string
}

func (q *Quota) parts() []part {
	return []part{{"user", &q.User}, {"client-id", &q.ClientID}, {"ip", &q.IP}}
}

// ParseQuota reads the text of a quota.
func ParseQuota(text string) (Quota, error) {
	q, err := parseQuota(text)
	if err == nil {
		err = q.check()
	}
	if err != nil {
		return Quota{}, fmt.Errorf("quota %q: %w", text, err)
	}
	return q, nil
}

func parseQuota(text string) (q Quota, err error) {
	w, err := splitWords(text)
	if err != nil {
		return q, err
	}
	parts := q.parts()
	for len(w) >= 2 {
		i := slices.IndexFunc(parts, func(p part) bool { return fold(p.typ) == fold(w[0].plain()) })
		if i < 0 {
			break
		}
		if *parts[i].name != "" || w[1].plain() == "" {
			return q, fmt.Errorf("%s needs one name", parts[i].typ)
		}
		*parts[i].name, w = w[1].plain(), w[2:]
	}
	for _, pairs := range w {
		for pair := range strings.SplitSeq(pairs.plain(), ",") {
			name, value, ok := strings.Cut(pair, "=")
			if !ok {
				return q, errors.New(quotaForm)
			}
			v, err := strconv.ParseFloat(value, 64)
			if err != nil {
				return q, fmt.Errorf("%q is no number: %s", value, quotaForm)
			}
			q.Limits = append(q.Limits, Limit{name, v})
		}
	}
	return q, nil
}

// Validate returns the first error.
func (q Quota) Validate() error {
	if err := q.check(); err != nil {
		return fmt.Errorf("quota %q: %w", q, err)
	}
	return nil
}

// check rejects what ClientQuotaControlManager rejects.
func (q Quota) check() error {
	names, client := clientLimits, q.User+q.ClientID
	switch _, err := netip.ParseAddr(q.IP); {
	case client+q.IP == "" || len(q.Limits) == 0:
		return errors.New(quotaForm)
	case len(client) > maxName || !utf8.ValidString(q.User) || !utf8.ValidString(q.ClientID):
		return fmt.Errorf("names must be UTF-8, with at most %d bytes", maxName)
	case q.IP == "":
	case client != "":
		return errors.New("an ip cannot be combined with a user or a client-id")
	case err != nil && q.IP != Default:
		return fmt.Errorf("%q must be an IP address or *", q.IP)
	default:
		names = []string{connectionRate}
	}
	for i, l := range q.Limits {
		most := float64(1 << 62)
		if l.Name == connectionRate {
			most = math.MaxInt32
		}
		switch at := slices.Index(names, l.Name); {
		case at < 0:
			return fmt.Errorf("%q is no quota of this entity: use %s", l.Name, strings.Join(names, ", "))
		case slices.ContainsFunc(q.Limits[:i], func(o Limit) bool { return o.Name == l.Name }):
			return fmt.Errorf("%s is set twice", l.Name)
		case !(l.Value > 0 && l.Value <= most):
			return fmt.Errorf("%s must be greater than 0 and at most %.0f", l.Name, most)
		case at < 2 && l.Value != math.Trunc(l.Value):
			return fmt.Errorf("%s must be a whole number", l.Name)
		}
	}
	return nil
}

// String returns the text that ParseQuota reads.
func (q Quota) String() string {
	var words []string
	for _, p := range q.parts() {
		if *p.name == Default {
			words = append(words, p.typ, Default)
		} else if *p.name != "" {
			words = append(words, p.typ, quote(*p.name))
		}
	}
	for _, l := range q.Limits {
		words = append(words, l.Name+"="+strconv.FormatFloat(l.Value, 'f', -1, 64))
	}
	return strings.Join(words, " ")
}

// Entity returns the entity as the metadata has it.
func (q Quota) Entity() []image.QuotaEntity {
	var out []image.QuotaEntity
	for _, p := range q.parts() {
		if *p.name == Default {
			out = append(out, image.QuotaEntity{Type: p.typ})
		} else if *p.name != "" {
			out = append(out, image.QuotaEntity{Type: p.typ, Name: p.name})
		}
	}
	return out
}

// Records returns the metadata records of the quota.
func (q Quota) Records() []image.Record {
	var out []image.Record
	for _, l := range q.Limits {
		out = append(out, &image.ClientQuota{Entity: q.Entity(), Quota: l.Name, Value: math.Float64bits(l.Value)})
	}
	return out
}

// Entry returns the part of a request that sets the quota, or removes it.
func (q Quota) Entry(remove bool) kmsg.AlterClientQuotasRequestEntry {
	out := kmsg.NewAlterClientQuotasRequestEntry()
	for _, e := range q.Entity() {
		p := kmsg.NewAlterClientQuotasRequestEntryEntity()
		p.Type, p.Name = e.Type, e.Name
		out.Entity = append(out.Entity, p)
	}
	for _, l := range q.Limits {
		op := kmsg.NewAlterClientQuotasRequestEntryOp()
		op.Key, op.Value, op.Remove = l.Name, l.Value, remove
		out.Ops = append(out.Ops, op)
	}
	return out
}

// Whole returns a limit whose value is a whole number.
func Whole(name string, value int64) Limit { return Limit{name, float64(value)} }
