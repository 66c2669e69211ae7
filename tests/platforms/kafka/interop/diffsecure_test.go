package interop

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
	"trial/internal/machine/freeport"
)

// security describes two clusters whose listeners need SASL.
type security struct {
	name       string
	authorizer bool
	open       bool // allow.everyone.if.no.acl.found
	// lanes is lower than diffLanes. Kafka derives SCRAM credentials for each new token in the thread that applies
	// the metadata, so its broker lags by many seconds if many lanes create tokens.
	lanes int
	user  string // the account of a lane
}

var securities = []security{
	{name: "no-authorizer", lanes: 8},
	{name: "authorizer", authorizer: true, lanes: 48},
	{name: "allow-everyone", authorizer: true, open: true, lanes: 48},
}

// The super user, which the nodes use, too, and the password of all accounts.
const admin, password = "admin", "secret"

// account returns the user of a lane. The name has the suffix of a sequence, so other lanes ignore what belongs to it.
func account(lane int) string { return fmt.Sprintf("u-nslane%05d", lane) }

// settings returns the configs that both clusters have.
func (s security) settings() map[string]string {
	jaas := fmt.Sprintf(`org.apache.kafka.common.security.plain.PlainLoginModule required username=%q password=%q user_%[1]s=%[2]q`, admin, password)
	for lane := range s.lanes {
		jaas += fmt.Sprintf(" user_%s=%q", account(lane), password)
	}
	const scram = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
	set := maps.Clone(alike)
	maps.Copy(set, map[string]string{
		"listener.security.protocol.map": "CONTROLLER:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT", "inter.broker.listener.name": "CLIENT",
		"sasl.enabled.mechanisms": "PLAIN", "sasl.mechanism.inter.broker.protocol": "PLAIN", "sasl.mechanism.controller.protocol": "PLAIN",
		"listener.name.client.sasl.enabled.mechanisms":        "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
		"listener.name.client.plain.sasl.jaas.config":         jaas + ";",
		"listener.name.controller.plain.sasl.jaas.config":     jaas + ";",
		"listener.name.client.scram-sha-256.sasl.jaas.config": scram,
		"listener.name.client.scram-sha-512.sasl.jaas.config": scram,
		"delegation.token.secret.key":                         "key of tokens",
	})
	if s.authorizer {
		set["authorizer.class.name"], set["super.users"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "User:"+admin
		set["allow.everyone.if.no.acl.found"] = fmt.Sprint(s.open)
	}
	return set
}

// startTrial starts a broker of Trial, and returns the address for clients.
func (s security) startTrial(t *testing.T, clusterID string) string {
	at, own := freeport.Addrs(t, 2), s.settings()
	maps.Copy(own, map[string]string{
		"process.roles": "broker,controller", "node.id": "1", "controller.quorum.voters": "1@" + at[1], "controller.listener.names": "CONTROLLER",
		"listeners": "CLIENT://" + at[0] + ",CONTROLLER://" + at[1], "log.dirs": t.TempDir(), "trial.await.topic.changes": "false",
		"offsets.topic.replication.factor": "1", "transaction.state.log.replication.factor": "1", "transaction.state.log.min.isr": "1",
	})
	return ours(t, serve.Config{Own: own, ClusterID: clusterID}).Addrs()[0]
}

// Apache Kafka and Trial must send equal responses to clients that authenticate, and that have some permissions.
func TestSecureKafkaAnswersAlike(t *testing.T) {
	var hunts []*hunt
	for _, s := range securities {
		t.Run(s.name, func(t *testing.T) {
			k := newKafka(t, "MkU3OEVBNTcwNTJENDM2Qk", s.settings(), t.TempDir())
			k.props["listeners"] = "CLIENT://" + k.addrs[0] + ",CONTROLLER://" + k.control[0]
			trial := s.startTrial(t, k.cluster)
			k.format()
			k.start()
			h := newHunt(t, uint64(number(t, diffSeed, 1)), k.addrs[0], trial, &s)
			if !h.compare() {
				return
			}
			all := h.total(func(string) bool { return true })
			t.Logf("%d responses have an authorization error", all.refused)
			if all.sent >= 500 && s.authorizer && (all.refused < all.sent/50 || all.refused > all.sent/2) {
				t.Errorf("%d of %d responses have an authorization error: the generated ACLs must allow most requests, but not all", all.refused, all.sent)
			}
			hunts = append(hunts, h)
		})
	}
	if os.Getenv(diffDocs) != "" && len(hunts) == len(securities) && !t.Failed() {
		writePart(t, secureBegin, secureAnswers(hunts), secureEnd)
	}
}

// useAccount gives a lane the connections for its user.
func (l *lane) useAccount(s security, number int) {
	s.user = account(number)
	l.secure = &s
	for _, side := range l.sides() {
		at := func(account string) link { return link{addr: side.addr, secure: true, account: account} }
		side.link, side.control, side.user, side.userControl, side.fresh = at(admin), at(admin), at(s.user), at(s.user), at("")
	}
}

// The lines around the part of the page that this test writes.
const (
	secureBegin = "<!-- secure answers: written by TestSecureKafkaAnswersAlike with INTEROP_DOCS=1 -->\n"
	secureEnd   = "<!-- end of secure answers -->\n"
)

var securityAPIs = []kmsg.Key{kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.DescribeACLs, kmsg.CreateACLs, kmsg.DeleteACLs,
	kmsg.DescribeClientQuotas, kmsg.AlterClientQuotas, kmsg.DescribeUserSCRAMCredentials, kmsg.AlterUserSCRAMCredentials,
	kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken, kmsg.DescribeDelegationToken}

// secureAnswers formats the counters of both listeners for the page. It has a column for each of securities.
func secureAnswers(hunts []*hunt) string {
	var b strings.Builder
	b.WriteString("| API | no authorizer | authorizer | `allow.everyone.if.no.acl.found` | explained differences (reason) |\n|---|---|---|---|---|\n")
	row := func(name string, has func(api string) bool) {
		fmt.Fprintf(&b, "| %s |", name)
		explained := map[*reason]int{}
		for _, h := range hunts {
			sum := h.total(has)
			if fmt.Fprintf(&b, " %d", sum.sent); h.lanes[0].secure.authorizer {
				fmt.Fprintf(&b, " (%d)", sum.refused)
			}
			b.WriteString(" |")
			for why, n := range sum.explained { // unordered: sums
				explained[why] += n
			}
		}
		fmt.Fprintf(&b, " %s |\n", byReason(explained))
	}
	for _, key := range securityAPIs {
		row(key.Name(), func(api string) bool { return api == key.Name() })
	}
	ofNewGroups := func(api string) bool { return strings.Contains(api, "Share") || strings.Contains(api, "Streams") }
	row("share groups and streams groups", ofNewGroups)
	row("all others", func(api string) bool {
		return !ofNewGroups(api) && !slices.ContainsFunc(securityAPIs, func(key kmsg.Key) bool { return api == key.Name() })
	})
	return b.String()
}

// total adds the counters of some APIs.
func (h *hunt) total(has func(api string) bool) tally {
	sum := tally{explained: map[*reason]int{}}
	for name, t := range h.tally { // unordered: sums
		if !has(strings.TrimSuffix(name, toController)) {
			continue
		}
		sum.sent, sum.refused = sum.sent+t.sent, sum.refused+t.refused
		for why, n := range t.explained { // unordered: sums
			sum.explained[why] += n
		}
	}
	return sum
}
