package secure

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/sim/testkit/servetest"
	"trial/sim/testkit/sweep"
	"trial/sim/testkit/tlstest"
)

// Users with the permissions for all operations.
const (
	rightUser   = "alice"
	formerUser  = "former"  // whose credentials are deleted
	revokedUser = "revoked" // whose permissions are deleted
)

// attempt is a connection with an authentication and one request.
type attempt struct {
	node     int
	listener listener
	tls      *tls.Config // nil: no TLS
	op       operation
	mark     string

	steps                    []step
	mechanism, named         string // used, and named in the handshake
	oldHandshake, bare       bool   // SaslHandshake 0, and messages without a header, which it announces
	version                  int16  // of SaslAuthenticate
	eager                    bool   // the request follows the last step at once
	user, password, as       string
	byToken                  bool
	changeNonce, changeProof func(string) string
}

func (a *attempt) messages() int {
	if withScram(a) {
		return 2
	}
	return 1
}

func (a *attempt) kind() string {
	switch {
	case a.byToken:
		return "delegation token"
	case a.mechanism == "":
		return "certificate"
	}
	return a.mechanism
}

func (a *attempt) String() string {
	return fmt.Sprintf("%s at %s of broker %d with %s (old handshake %t, eager %t)", a.op.name, a.listener.name, a.node+1, a.kind(), a.oldHandshake, a.eager)
}

// generator makes attempts from a seed.
type generator struct {
	*Cluster
	*rand.Rand
	certificates map[string]*tlstest.Certificate // by user
	jwts         map[string]string
	tokens       map[string][2]string // id and password of a delegation token
	expired      [2]string
	leaders      map[string]int // node by topic
}

func pick[T any](g *generator, list []T) T { return list[g.IntN(len(list))] }

func newGenerator(t *testing.T, seed uint64) *generator {
	users := []string{rightUser}
	for _, l := range lacking {
		users = append(users, l.user)
	}
	g := &generator{Cluster: Start(t, users), Rand: rand.New(rand.NewPCG(seed, 0)),
		certificates: map[string]*tlstest.Certificate{}, jwts: map[string]string{}, tokens: map[string][2]string{}, leaders: map[string]int{}}
	g.addScram(append(users, formerUser)...)
	for _, m := range []kadm.ScramMechanism{kadm.ScramSha256, kadm.ScramSha512} {
		servetest.Must(g.admin.AlterUserSCRAMs(t.Context(), []kadm.DeleteSCRAM{{User: formerUser, Mechanism: m}}, nil))
	}
	for _, user := range append(users, formerUser) {
		g.certificates[user], g.jwts[user] = g.CA.Issue(t, user, nil, nil), g.issuer.token(user, nil)
		id, password := g.delegationToken(user, false)
		g.tokens[user] = [2]string{id, password}
	}
	g.expired[0], g.expired[1] = g.delegationToken(rightUser, true)
	g.grant()
	g.createTopics()
	g.Settle()
	return g
}

func (g *generator) grant() {
	var list []entry
	for _, e := range permissions {
		of := func(user string) entry { e.Principal = "User:" + user; return e }
		list = append(list, of(rightUser), of(formerUser))
		for _, l := range lacking {
			list = append(list, l.acls(of(l.user))...)
		}
	}
	g.createACLs(list)
	req := &kmsg.DeleteACLsRequest{Filters: []kmsg.DeleteACLsRequestFilter{{Principal: kmsg.StringPtr("User:" + revokedUser), ResourceType: kmsg.ACLResourceTypeAny,
		ResourcePatternType: kmsg.ACLResourcePatternTypeAny, Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny}}}
	g.check("DeleteAcls", servetest.Must(req.RequestWith(g.t.Context(), g.client)).Results[0].ErrorCode)
}

// createTopics also makes the coordinators ready, so that right attempts need no retry.
func (g *generator) createTopics() {
	ctx := g.t.Context()
	if err := servetest.Must(g.admin.CreateTopics(ctx, 1, 2, nil, dataTopic, hiddenTopic)).Error(); err != nil {
		g.t.Fatal(err)
	}
	servetest.Must(g.client.ProduceSync(ctx, &kgo.Record{Topic: hiddenTopic}, &kgo.Record{Topic: dataTopic}).First())
	if err := cmp.Or(g.admin.FindGroupCoordinators(ctx, "m").Error(), g.admin.FindTxnCoordinators(ctx, "m").Error()); err != nil {
		g.t.Fatal(err)
	}
	for _, op := range operations {
		if op.at == "" {
			continue
		}
		node := int(g.image(0).Topic(op.at).Partition(0).Leader - 1)
		a := &attempt{tls: g.certificates[rightUser].Client(g.CA), op: op, mark: "m-first"}
		g.await(op.name+" succeeds", func(*image.Image) bool {
			code, err := a.run(g.addrs[node][mutual.name])
			return code == 0 && err == nil
		})
		g.leaders[op.at] = node
	}
}

// right returns a right attempt. Equal seeds give equal attempts that share no memory.
func (g *generator) right(seed uint64) *attempt {
	r := &generator{Rand: rand.New(rand.NewPCG(seed, 1))}
	same := func(s string) string { return s }
	a := &attempt{node: r.IntN(2), listener: pick(r, listeners), op: pick(r, operations), changeNonce: same, changeProof: same}
	if a.op.at != "" {
		a.node = g.leaders[a.op.at]
	}
	if a.listener.tls() {
		a.tls = g.certificates[rightUser].Client(g.CA)
		a.tls.MaxVersion = pick(r, []uint16{tls.VersionTLS12, tls.VersionTLS13})
	}
	if r.IntN(2) == 0 {
		a.steps = []step{versions}
	}
	if a.listener.sasl() {
		a.mechanism = pick(r, append([]string{scram256, scram512}, mechanisms...))
		a.named, a.byToken = a.mechanism, withScram(a) && r.IntN(2) == 0
		a.oldHandshake, a.version, a.eager = r.IntN(4) == 0, int16(r.IntN(3)), r.IntN(3) == 0
		a.bare, a.steps = a.oldHandshake, append(a.steps, []step{handshake, first, final}[:1+a.messages()]...)
	}
	g.logIn(a, rightUser)
	return a
}

// logIn gives an attempt the right credential of a user.
func (g *generator) logIn(a *attempt, user string) {
	switch {
	case !a.listener.sasl():
		a.show(g.certificates[user], g.certificates[user].X509.Raw)
	case a.byToken:
		a.user, a.password = g.tokens[user][0], g.tokens[user][1]
	case a.mechanism == bearer:
		a.password = g.jwts[user]
	default:
		a.user, a.password = user, passwordOf(user)
	}
}

func (g *generator) succeeds(a *attempt) {
	if code, err := a.run(g.addrs[a.node][a.listener.name]); code != 0 || err != nil {
		g.t.Fatalf("the right attempt fails: %v: %v", a, cmp.Or(err, kerr.ErrorForCode(code)))
	}
}

// refusals are the error codes of a missing permission.
var refusals = []int16{kerr.TopicAuthorizationFailed.Code, kerr.GroupAuthorizationFailed.Code, kerr.ClusterAuthorizationFailed.Code, kerr.TransactionalIDAuthorizationFailed.Code}

func (g *generator) fails(a *attempt, f flaw) {
	code, err := a.run(g.addrs[a.node][a.listener.name])
	switch {
	case errors.Is(err, errUnreachable), errors.Is(err, os.ErrDeadlineExceeded):
		g.t.Fatalf("%s (%s): %v: %v", a.mark, f.name, a, err)
	case err == nil && code == 0:
		g.t.Errorf("%s succeeds with a wrong %s (%s): %v", a.mark, f.respect, f.name, a)
	case f.respect == ofPermission && !slices.Contains(refusals, code) && a.op.name != "Produce without response":
		g.t.Errorf("%s (%s) fails for another reason: %v: %v", a.mark, f.name, a, cmp.Or(err, kerr.ErrorForCode(code)))
	case f.respect == ofCredential && slices.Contains(refusals, code):
		g.t.Errorf("%s (%s) is authenticated: %v", a.mark, f.name, a)
	}
}

// WrongAttempts generates n attempts, and makes each twice: wrong in one respect, and then right. Only the right ones may
// succeed and have an effect. SIM_SEED replaces the seed.
func WrongAttempts(t *testing.T, seed uint64, n int) {
	seed = sweep.Seed(t, seed)
	t.Logf("SIM_SEED=%d", seed)
	g, flaws := newGenerator(t, seed), allFlaws()
	want, counts := map[string][]string{}, map[string]int{}
	for i := range n {
		f, seed := flaws[i%len(flaws)], g.Uint64()
		for !f.fits(g.right(seed)) {
			seed = g.Uint64()
		}
		wrong, right := g.right(seed), g.right(seed)
		wrong.mark, right.mark = fmt.Sprint("m-wrong-", i), fmt.Sprint("m-right-", i)
		f.apply(g, wrong)
		g.fails(wrong, f)
		g.succeeds(right)
		want[right.op.name] = append(want[right.op.name], right.mark)
		counts["wrong "+f.respect]++
		counts["with "+right.kind()]++
	}
	g.Settle()
	for _, op := range operations {
		if op.marks == nil {
			continue
		}
		marks := op.marks(g.Cluster)
		if i := slices.IndexFunc(marks, func(m string) bool { return strings.HasPrefix(m, "m-wrong-") }); i >= 0 {
			t.Errorf("%s of %s had an effect", op.name, marks[i])
		}
		if i := slices.IndexFunc(want[op.name], func(m string) bool { return !slices.Contains(marks, m) }); i >= 0 {
			t.Errorf("%s of %s had no effect", op.name, want[op.name][i])
		}
	}
	t.Logf("%d kinds of flaws: %v", len(flaws), counts)
}
