package kafka

import (
	"crypto/hmac"
	"crypto/sha256"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

func TestWithoutAnAuthorizerACLsAreDisabled(t *testing.T) {
	c := single(t)
	for _, addr := range []string{"n1:9092", "n1:9093"} {
		conn := c.client.dial(addr)
		for v := int16(1); v <= 3; v++ {
			describe := kmsg.NewPtrDescribeACLsRequest()
			describe.ResourceType, describe.ResourcePatternType, describe.Operation, describe.PermissionType = 1, 1, 1, 1
			if got := conn.call(describe, v).(*kmsg.DescribeACLsResponse); got.ErrorCode != kerr.SecurityDisabled.Code || *got.ErrorMessage != "No Authorizer is configured on the broker" {
				t.Errorf("DescribeAcls: %+v", got)
			}
			create := kmsg.NewPtrCreateACLsRequest()
			create.Creations = []kmsg.CreateACLsRequestCreation{{ResourceType: 2, ResourcePatternType: 3, Operation: 3, PermissionType: 3}}
			if got := conn.call(create, v).(*kmsg.CreateACLsResponse); len(got.Results) != 1 || got.Results[0].ErrorCode != kerr.SecurityDisabled.Code {
				t.Errorf("CreateAcls: %+v", got)
			}
			remove := kmsg.NewPtrDeleteACLsRequest()
			remove.Filters = []kmsg.DeleteACLsRequestFilter{{ResourceType: 1, ResourcePatternType: 1, Operation: 1, PermissionType: 1}}
			if got := conn.call(remove, v).(*kmsg.DeleteACLsResponse); len(got.Results) != 1 || got.Results[0].ErrorCode != kerr.SecurityDisabled.Code {
				t.Errorf("DeleteAcls: %+v", got)
			}
		}
		conn.send(&kmsg.DescribeACLsRequest{Version: 3, ResourceType: 0, ResourcePatternType: 1, Operation: 1, PermissionType: 1})
		c.Until("an unknown resource type ends the connection", clock.Second, func() bool { return conn.closed != nil })
	}
}

// quotaOf returns one quota of an entity with a single part.
func quotaOf(typ string, name *string, key string, value float64) kmsg.AlterClientQuotasRequestEntry {
	e := kmsg.NewAlterClientQuotasRequestEntry()
	e.Entity = []kmsg.AlterClientQuotasRequestEntryEntity{{Type: typ, Name: name}}
	e.Ops = []kmsg.AlterClientQuotasRequestEntryOp{{Key: key, Value: value, Remove: value == 0}}
	return e
}

// The messages are those of Apache Kafka 4.3.
func TestClientQuotasAreKeptAndDescribed(t *testing.T) {
	c := single(t)
	a, none := kmsg.StringPtr("a"), (*string)(nil)
	alter := func(validate bool, entries ...kmsg.AlterClientQuotasRequestEntry) (why []string) {
		req := kmsg.NewPtrAlterClientQuotasRequest()
		req.Entries, req.ValidateOnly = entries, validate
		for _, e := range c.conn(1).call(req, 1).(*kmsg.AlterClientQuotasResponse).Entries {
			if e.ErrorMessage == nil {
				e.ErrorMessage = kmsg.StringPtr("")
			}
			why = append(why, *e.ErrorMessage)
		}
		return why
	}
	describe := func(strict bool, filter ...kmsg.DescribeClientQuotasRequestComponent) map[string]float64 {
		req := kmsg.NewPtrDescribeClientQuotasRequest()
		req.Components, req.Strict = filter, strict
		resp := c.conn(1).call(req, 1).(*kmsg.DescribeClientQuotasResponse)
		if resp.ErrorCode != 0 {
			return map[string]float64{*resp.ErrorMessage: float64(resp.ErrorCode)}
		}
		got := map[string]float64{}
		for _, e := range resp.Entries {
			name := ""
			for _, part := range e.Entity {
				if name += part.Type + "="; part.Name != nil {
					name += *part.Name
				}
				name += " "
			}
			for _, v := range e.Values {
				got[name+v.Key] = v.Value
			}
		}
		return got
	}
	both := quotaOf("user", a, "request_percentage", 12.5)
	both.Entity = append(both.Entity, kmsg.AlterClientQuotasRequestEntryEntity{Type: "client-id", Name: a})
	got := alter(false, quotaOf("user", a, "producer_byte_rate", 1000), both, quotaOf("ip", none, "connection_creation_rate", 5),
		quotaOf("user", none, "producer_byte_rate", 1.5), quotaOf("ip", new("10.0.0.1"), "producer_byte_rate", 1), quotaOf("user", kmsg.StringPtr(""), "producer_byte_rate", 1),
		quotaOf("group", a, "producer_byte_rate", 1), quotaOf("ip", kmsg.StringPtr("no host"), "connection_creation_rate", 1))
	if diff := cmp.Diff([]string{"", "", "", "producer_byte_rate cannot be a fractional value.", "Invalid configuration key producer_byte_rate",
		"Empty user not supported", "Unhandled client quota entity type: group", "no host is not a valid IP or resolvable host."}, got); diff != "" {
		t.Error(diff)
	}
	twice := quotaOf("user", a, "producer_byte_rate", 1000)
	if got := alter(false, twice, twice); len(got) != 1 || got[0] != "Ignoring duplicate entity ClientQuotaEntity(entries={user=a})" {
		t.Errorf("one entity twice: %q", got)
	}
	alter(true, quotaOf("user", none, "producer_byte_rate", 7)) // only validated
	all := map[string]float64{"user=a producer_byte_rate": 1000, "client-id=a user=a request_percentage": 12.5, "ip= connection_creation_rate": 5}
	filter := func(typ string, match kmsg.QuotasMatchType, name *string) kmsg.DescribeClientQuotasRequestComponent {
		return kmsg.DescribeClientQuotasRequestComponent{EntityType: typ, MatchType: match, Match: name}
	}
	check := func(want, got map[string]float64) {
		t.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	}
	check(all, describe(false))
	check(map[string]float64{"user=a producer_byte_rate": 1000}, describe(true, filter("user", kmsg.QuotasMatchTypeExact, a)))
	check(map[string]float64{"ip= connection_creation_rate": 5}, describe(false, filter("ip", kmsg.QuotasMatchTypeDefault, nil)))
	check(map[string]float64{"Unsupported entity type group": 35}, describe(false, filter("group", kmsg.QuotasMatchTypeAny, nil)))
	c.Kill(1)
	c.Start(1)
	c.up()
	check(all, describe(false))
	alter(false, quotaOf("user", a, "producer_byte_rate", 0), quotaOf("ip", none, "connection_creation_rate", 0))
	check(map[string]float64{"client-id=a user=a request_percentage": 12.5}, describe(false))
}

func TestSCRAMCredentialsAreKeptAndDescribed(t *testing.T) {
	c := single(t)
	set := func(user string, mechanism int8, iterations int32) kmsg.AlterUserSCRAMCredentialsRequestUpsertion {
		return kmsg.AlterUserSCRAMCredentialsRequestUpsertion{Name: user, Mechanism: mechanism, Iterations: iterations, Salt: []byte("s"), SaltedPassword: []byte("p")}
	}
	type row struct {
		User string
		Code int16
	}
	alter := func(req *kmsg.AlterUserSCRAMCredentialsRequest) (got []row) {
		for _, r := range c.conn(1).call(req, 0).(*kmsg.AlterUserSCRAMCredentialsResponse).Results {
			got = append(got, row{r.User, r.ErrorCode})
		}
		return got
	}
	req := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	req.Upsertions = append(req.Upsertions, set("a", 1, 4096), set("b", 1, 100), set("c", 3, 4096), set("d", 2, 4096), set("d", 1, 4096), set("", 1, 4096))
	want := []row{{"a", 0}, {"b", kerr.UnacceptableCredential.Code}, {"c", kerr.UnsupportedSaslMechanism.Code}, {"d", kerr.DuplicateResource.Code}, {"", kerr.UnacceptableCredential.Code}}
	if diff := cmp.Diff(want, alter(req)); diff != "" {
		t.Error(diff)
	}
	mac := hmac.New(sha256.New, []byte("p"))
	mac.Write([]byte("Client Key"))
	stored := sha256.Sum256(mac.Sum(nil))
	if got := c.broker(1).image.Credential("a", 1); got == nil || string(got.StoredKey) != string(stored[:]) {
		t.Errorf("stored: %+v", got)
	}
	describe := func(names ...string) (got []row) {
		req := kmsg.NewPtrDescribeUserSCRAMCredentialsRequest()
		for _, n := range names {
			req.Users = append(req.Users, kmsg.DescribeUserSCRAMCredentialsRequestUser{Name: n})
		}
		for _, r := range c.conn(1).call(req, 0).(*kmsg.DescribeUserSCRAMCredentialsResponse).Results {
			got = append(got, row{r.User, r.ErrorCode})
			if r.ErrorCode == 0 && (len(r.CredentialInfos) != 1 || r.CredentialInfos[0].Iterations != 4096) {
				t.Errorf("%+v", r)
			}
		}
		return got
	}
	if diff := cmp.Diff([]row{{"a", 0}}, describe()); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]row{{"a", 0}, {"x", kerr.ResourceNotFound.Code}, {"y", kerr.DuplicateResource.Code}}, describe("a", "x", "y", "y")); diff != "" {
		t.Error(diff)
	}
	del := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	del.Deletions = []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: "a", Mechanism: 1}, {Name: "x", Mechanism: 1}}
	if diff := cmp.Diff([]row{{"a", 0}, {"x", kerr.ResourceNotFound.Code}}, alter(del)); diff != "" {
		t.Error(diff)
	}
	if got := describe(); len(got) != 0 {
		t.Errorf("left: %v", got)
	}
}
