package control

import (
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
)

// The types of quota entities.
const (
	quotaUser   = "user"
	quotaClient = "client-id"
	quotaIP     = "ip"
)

// onAlterClientQuotas sets and removes client quotas (ClientQuotaControlManager).
func (c *controller) onAlterClientQuotas(to quorum.Responder, req *kmsg.AlterClientQuotasRequest) {
	resp := req.ResponseKind().(*kmsg.AlterClientQuotasResponse)
	d := c.decide()
	at := map[string]int{} // position of an entity in the response
	for i := range req.Entries {
		entry := &req.Entries[i]
		key, text := describeEntity(quotaEntity(entry))
		repeated := apiErrorf(kerr.InvalidRequest, "Ignoring duplicate entity %s", text)
		if first, seen := at[key]; seen { // the first entry has taken effect, as in Kafka
			resp.Entries[first] = quotaResult(entry, repeated)
			continue
		}
		at[key] = len(resp.Entries)
		if repeatsKey(entry) { // Kafka overwrites its own message for that
			resp.Entries = append(resp.Entries, quotaResult(entry, repeated))
			continue
		}
		resp.Entries = append(resp.Entries, quotaResult(entry, c.alterQuotas(d, entry)))
	}
	c.commitAndRespond(d, to, req, resp, req.ValidateOnly)
}

// describeEntity returns a key that is equal for equal entities, and the entity as Kafka's messages show it.
func describeEntity(entity []image.QuotaEntity) (key, text string) {
	var keys, texts []string
	for _, e := range entity {
		name := "null"
		if e.Name != nil {
			name = *e.Name
		}
		keys, texts = append(keys, fmt.Sprintf("%q %q %t", e.Type, name, e.Name == nil)), append(texts, e.Type+"="+name)
	}
	slices.Sort(keys)
	return strings.Join(keys, " "), "ClientQuotaEntity(entries={" + strings.Join(texts, ", ") + "})"
}

func repeatsKey(entry *kmsg.AlterClientQuotasRequestEntry) bool {
	keys := map[string]bool{}
	for _, op := range entry.Ops {
		keys[op.Key] = true
	}
	return len(keys) < len(entry.Ops)
}

func quotaResult(entry *kmsg.AlterClientQuotasRequestEntry, bad *apiError) kmsg.AlterClientQuotasResponseEntry {
	out := kmsg.NewAlterClientQuotasResponseEntry()
	if bad != nil {
		out.ErrorCode, out.ErrorMessage = bad.code, &bad.why
	}
	out.Entity = []kmsg.AlterClientQuotasResponseEntryEntity{}
	for _, e := range quotaEntity(entry) {
		part := kmsg.NewAlterClientQuotasResponseEntryEntity()
		part.Type, part.Name = e.Type, e.Name
		out.Entity = append(out.Entity, part)
	}
	return out
}

// quotaEntity is the entity of an entry. Of several parts with the same type the last one
// counts.
func quotaEntity(entry *kmsg.AlterClientQuotasRequestEntry) (entity []image.QuotaEntity) {
	at := map[string]int{}
	for _, p := range entry.Entity {
		part := image.QuotaEntity{Type: p.Type, Name: p.Name}
		if i, ok := at[p.Type]; ok {
			entity[i] = part
		} else {
			at[p.Type] = len(entity)
			entity = append(entity, part)
		}
	}
	return entity
}

func (c *controller) alterQuotas(d *decision, entry *kmsg.AlterClientQuotasRequestEntry) *apiError {
	entity := quotaEntity(entry)
	if bad := checkQuotaEntity(entity); bad != nil {
		return bad
	}
	var recs []*image.ClientQuota
	for _, op := range entry.Ops {
		old := d.image().ClientQuota(entity, op.Key)
		if !op.Remove {
			if bad := checkQuota(entity, &op); bad != nil {
				return bad
			}
		}
		value := math.Float64bits(op.Value)
		if op.Remove && old != nil || !op.Remove && (old == nil || old.Value != value) {
			rec := &image.ClientQuota{Entity: entity, Quota: op.Key, Remove: op.Remove}
			if !op.Remove {
				rec.Value = value
			}
			recs = append(recs, rec)
		}
	}
	if len(d.records)+len(recs) > maxRecords {
		return tooManyRecords()
	}
	for _, r := range recs {
		d.add(r)
	}
	return nil
}

// checkQuotaEntity checks the entity of a quota: a user, a client id, both together, or an IP
// address.
func checkQuotaEntity(entity []image.QuotaEntity) *apiError {
	if len(entity) == 0 {
		return apiErrorf(kerr.InvalidRequest, "Invalid empty client quota entity")
	}
	for _, e := range entity {
		if e.Type != quotaUser && e.Type != quotaClient && e.Type != quotaIP {
			return apiErrorf(kerr.InvalidRequest, "Unhandled client quota entity type: %s", e.Type)
		}
		if e.Name != nil && *e.Name == "" {
			return apiErrorf(kerr.InvalidRequest, "Empty %s not supported", e.Type)
		}
	}
	i := slices.IndexFunc(entity, func(e image.QuotaEntity) bool { return e.Type == quotaIP })
	if i < 0 {
		return nil
	}
	if len(entity) > 1 {
		return apiErrorf(kerr.InvalidRequest, "Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId")
	}
	if name := entity[i].Name; name != nil && *name != "localhost" { // other host names are not resolved
		if _, err := netip.ParseAddr(*name); err != nil {
			return apiErrorf(kerr.InvalidRequest, "%s is not a valid IP or resolvable host.", *name)
		}
	}
	return nil
}

// checkQuota checks the name and the value of a quota against the types in QuotaConfig.
func checkQuota(entity []image.QuotaEntity, op *kmsg.AlterClientQuotasRequestEntryOp) *apiError {
	key, most, whole, size := op.Key, math.Inf(1), true, ""
	switch ip := entity[0].Type == quotaIP; {
	case !ip && (key == "producer_byte_rate" || key == "consumer_byte_rate"):
		most, size = math.MaxInt64, "a LONG"
	case !ip && (key == "request_percentage" || key == "controller_mutation_rate"):
		whole = false
	case ip && key == "connection_creation_rate":
		most, size = math.MaxInt32, "an INT"
	default:
		return apiErrorf(kerr.InvalidRequest, "Invalid configuration key %s", key)
	}
	switch {
	case op.Value <= 0:
		return apiErrorf(kerr.InvalidRequest, "Quota %s must be greater than 0", key)
	case op.Value > most:
		return apiErrorf(kerr.InvalidRequest, "Proposed value for %s is too large for %s.", key, size)
	case whole && math.Abs(math.Mod(op.Value, 1))*1_000_000 > 1:
		return apiErrorf(kerr.InvalidRequest, "%s cannot be a fractional value.", key)
	}
	return nil
}
