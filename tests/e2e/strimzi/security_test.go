package strimzi

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/internal/data/xslices"
	"trial/sim/strimzi"
)

const (
	scramListener = "    listeners: [{name: a, port: 9092, type: internal, tls: false, authentication: {type: scram-sha-512}}]\n"
	simple        = "    authorization: {type: simple}\n"

	oauthHandler     = "oauthbearer.sasl.server.callback.handler.class"
	strimziValidator = "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler"
)

func textsOf[T fmt.Stringer](list []T) []string { return xslices.Map(list, T.String) }

// userYAML returns a KafkaUser. Its spec is in its fifth line.
func userYAML(name, spec string) string {
	return "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\nmetadata: {name: " + name + ", labels: {strimzi.io/cluster: k}}\nspec: {" + spec + "}\n"
}

// withRules returns a KafkaUser with SCRAM and these ACL rules.
func withRules(name, rules string) string {
	return userYAML(name, "authentication: {type: scram-sha-512}, authorization: {type: simple, acls: ["+rules+"]}")
}

func secretYAML(name, body string) string {
	return "---\napiVersion: v1\nkind: Secret\nmetadata: {name: " + name + "}\n" + body + "\n"
}

const fromSecret = "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: s, key: pw}}}}"

// loadText reads a cluster k with these lines in spec.kafka, and more resources from a second file.
func loadText(kafka, more string) (*strimzi.Cluster, error) {
	return strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(kafkaYAML + kafka + poolYAML)}, strimzi.File{Name: "u.yaml", Data: []byte(more)})
}

func mustLoad(t *testing.T, kafka, more string) *strimzi.Cluster {
	t.Helper()
	c, err := loadText(kafka, more)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func equalLines(t *testing.T, got []string, want ...string) {
	t.Helper()
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
}

func TestTheSecureShopIsRead(t *testing.T) {
	c := load(t, "shop-secure.yaml")
	equalLines(t, textsOf(c.ACLs()), "allow checkout write topic orders", "allow CN=billing read topic orders", "allow CN=billing read group billing*",
		"allow CN=billing write topic invoices", "allow auditor read topic *", "deny auditor read topic orders")
	equalLines(t, c.Access(), "super users: User:CN=admin", "topic orders: checkout and admin may write, billing and admin may read",
		"topic invoices: billing and admin may write, auditor and admin may read", "quota of checkout: producer_byte_rate=1048576")
	equalLines(t, c.Warnings(), "auditor may read invoices, but no group: a consumer that subscribes or commits offsets gets GROUP_AUTHORIZATION_FAILED; add Read for a resource of type group")
	got := fmt.Sprintln(c.Listeners[0].Protocol(), c.Listeners[1].Protocol(), c.Users[0].Password, c.Ignored)
	if got != "SASL_SSL SSL only-an-example []\n" {
		t.Error(got)
	}
}

func TestRulesAndQuotasInAllForms(t *testing.T) {
	c := mustLoad(t, scramListener+simple+"    quotas: {type: kafka, consumerByteRate: 1e+06, controllerMutationRate: 0.5}\n",
		withRules("a", `&first {resource: {type: cluster, name: x}, operation: IdempotentWrite, host: "*"},
		 {<<: *first, type: deny, host: 10.0.0.1}, {resource: {type: transactionalId, name: tx, patternType: prefix}, operations: [Write, Describe]}`)+
			userYAML("b", "authentication: {type: tls-external}, authorization: null, quotas: {producerByteRate: 1_000, requestPercentage: 55}"))
	equalLines(t, textsOf(c.ACLs()), "allow a idempotent-write cluster", "deny a idempotent-write cluster from 10.0.0.1", "allow a write,describe transactional-id tx*")
	equalLines(t, textsOf(c.Quotas()), "user * consumer_byte_rate=1000000 controller_mutation_rate=0.5", "user CN=b producer_byte_rate=1000 request_percentage=55")
}

func TestPasswordsComeFromSecrets(t *testing.T) {
	for want, more := range map[string]string{
		"encoded": userYAML("a", fromSecret) + secretYAML("s", "data: {pw: ZW5jb2RlZA==}"),
		"plain":   secretYAML("s", "data: {pw: ZW5jb2RlZA==}\nstringData: {pw: plain}") + userYAML("a", fromSecret),
		"own":     userYAML("a", "authentication: {type: scram-sha-512}") + secretYAML("a", "stringData: {password: own}") + secretYAML("unused", "data: wrong"),
		"":        userYAML("a", fromSecret) + secretYAML("s", "data: {pw: 'ENC[x]'}\nsops: {}"),
	} {
		if got := mustLoad(t, scramListener, more).Users[0].Password; got != want {
			t.Errorf("password %q, want %q", got, want)
		}
	}
}

func TestOAuthListenersUseKafkasValidator(t *testing.T) {
	const jaas = `'x.OAuthBearerLoginModule required oauth.jwks.endpoint.uri="file:/keys" oauth.valid.issuer.uri="me" oauth.username.claim=user;'`
	for _, auth := range []string{
		"{type: oauth, jwksEndpointUri: 'file:/keys', validIssuerUri: me, userNameClaim: user}",
		"{type: custom, sasl: true, listenerConfig: {sasl.enabled.mechanisms: OAUTHBEARER, " + oauthHandler + ": " + strimziValidator + ", oauthbearer.sasl.jaas.config: " + jaas + "}}",
	} {
		l := mustLoad(t, "    listeners: [{name: a, port: 9092, tls: yes, authentication: "+auth+"}]\n", "").Listeners[0]
		equalLines(t, []string{l.Describe(), l.Unsupported, l.Config(oauthHandler), l.Config("sasl.oauthbearer.jwks.endpoint.url"), l.Config("sasl.oauthbearer.expected.issuer"), l.Config("sasl.oauthbearer.sub.claim.name")},
			"TLS, OAUTHBEARER", "", "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler", "file:/keys", "me", "user")
	}
}

// Kubernetes accepts these files, so they are read.
func TestDoubtfulFilesGetWarnings(t *testing.T) {
	const write = "{resource: {type: topic, name: t}, operations: [Write]}"
	topic := topicYAML + "  partitions: 1\n"
	for _, c := range []struct{ kafka, more, want string }{
		{scramListener, withRules("a", write), "the ACLs of a have no effect without spec.kafka.authorization"},
		{scramListener + "    authorization: {type: keycloak, clientId: x}\n", withRules("a", write), "of type keycloak has no meaning here"},
		{"    quotas: {type: strimzi, producerByteRate: 1}\n", "", "of type strimzi has no meaning here"},
		{"    quotas: {type: kafka, producerByteRate: 0}\n", "", "Kafka rejects a quota of 0"},
		{scramListener, userYAML("a", fromSecret), "do not have the Secret s with the password of a"},
		{scramListener, userYAML("a", "authentication: {type: tls-external}"), "a cannot log in: no listener has authentication of type tls"},
		{scramListener, userYAML("a", ""), "a cannot log in: it has no spec.authentication"},
		{scramListener, withRules("a", "") + withRules("a", ""), "KafkaUser a is defined twice; the one in u.yaml:7 counts"},
		{scramListener + simple, withRules("a", ""), "a may do nothing"},
		{scramListener + simple, withRules("a", write+", {resource: {type: cluster}, operation: All, host: my-pc}"), `its host "my-pc" is not an IP address`},
		{scramListener + simple, withRules("a", strings.Replace(write, "t}", "t*}", 1)), "for a prefix write patternType: prefix"},
		{scramListener + simple, withRules("a", strings.Replace(write, "t}", "tt}", 1)) + topic, `the rule of a for "tt" matches no KafkaTopic`},
		{scramListener + "    authorization: {type: simple, superUsers: ['User:a']}\n", "", "Strimzi adds User: itself"},
		{"    listeners: [{name: a, port: 9092, tls: true, authentication: {type: tls}}]\n    authorization: {type: simple, superUsers: [a]}\n",
			userYAML("a", "authentication: {type: tls}"), "write CN=a in superUsers"},
		{"    listeners: [{name: a, port: 9092}]\n" + simple, "", "clients of the listener a may do nothing"},
		{"    listeners: [{name: a, port: 9092, authentication: {type: oauth, introspectionEndpointUri: x}}]\n", "", "the listener a is left out: it has no JWKS endpoint"},
		{"    listeners: [{name: a, port: 9092, authentication: {type: custom, listenerConfig: {principal.builder.class: my.B}}}]\n", "", "it needs the Java class my.B"},
	} {
		if got := mustLoad(t, c.kafka, c.more).Warnings(); len(got) != 1 || !strings.Contains(got[0], c.want) {
			t.Errorf("warnings %q, want one with %q", got, c.want)
		}
	}
}

func TestAccessDependsOnHostsAndTheDefault(t *testing.T) {
	more := withRules("a", "{resource: {type: topic, name: t}, operations: [Write], host: 10.0.0.7}") + withRules("b", "") +
		topicYAML + "  partitions: 1\n" + strings.Replace(topicYAML, "name: t", "name: u", 1) + "  partitions: 1\n"
	equalLines(t, mustLoad(t, scramListener+simple+"    config: {allow.everyone.if.no.acl.found: true}\n", more).Access(),
		"topic t: a (from 10.0.0.7) may write, no user may read", "topic u: a (from 10.0.0.7) and b may write, a (from 10.0.0.7) and b may read")
}

func TestWrongSecuritySaysWhereAndWhy(t *testing.T) {
	listener := func(fields string) string { return "    listeners:\n    - {" + fields + "}\n" }
	const rule = "u.yaml:5: spec.authorization.acls[0]"
	for _, c := range []struct{ kafka, more, want string }{
		{listener("name: a"), "", "k.yaml:8: spec.kafka.listeners[0] has no port"},
		{listener("name: A-1, port: 9092"), "", `k.yaml:8: spec.kafka.listeners[0].name is "A-1"; it must have 1 to 11 of the characters a-z 0-9`},
		{listener("name: a, port: 9091"), "", "k.yaml:8: spec.kafka.listeners[0].port is 9091; it must be a whole number from 9092 to 65535"},
		{listener("name: a, port: 9404"), "", "k.yaml:8: spec.kafka.listeners[0].port is 9404; Strimzi uses 9404 for metrics"},
		{listener("name: a, port: 9092") + "    - {name: b, port: 9092}\n", "", "k.yaml:9: spec.kafka.listeners[1] has the port 9092, like the listener in line 8"},
		{listener("name: a, port: 9092") + "    - {name: a, port: 9093}\n", "", "k.yaml:9: spec.kafka.listeners[1] has the name a, like the listener in line 8"},
		{listener("name: a, port: 9092, tls: maybe"), "", `k.yaml:8: spec.kafka.listeners[0].tls is "maybe"; it must be true or false`},
		{listener("name: a, port: 9092, type: route"), "", "k.yaml:8: the listener a has the type route, which needs tls: true"},
		{listener("name: a, port: 9092, authentication: {type: tls}"), "", "k.yaml:8: the listener a has authentication of type tls, which needs tls: true"},
		{listener("name: a, port: 9092, authentication: {type: plain}"), "", `k.yaml:8: spec.kafka.listeners[0].authentication.type is "plain"; it must be tls, scram-sha-512, oauth or custom`},
		{listener("name: a, port: 9092, authentification: {}"), "", "k.yaml:8: unknown field spec.kafka.listeners[0].authentification; did you mean authentication?"},
		{"    authorization: simple\n", "", `k.yaml:7: spec.kafka.authorization must be a mapping, not "simple"`},
		{"    authorization: {superUsers: [a]}\n", "", "k.yaml:7: spec.kafka.authorization has no type"},
		{simple, userYAML("../a", ""), `u.yaml:4: "../a" is not a valid name of a KafkaUser`},
		{simple, userYAML(strings.Repeat("a", 65), "authentication: {type: tls}"), "u.yaml:4: the name of a KafkaUser with authentication of type tls has at most 64 characters"},
		{simple, userYAML("a", "quotas: {producerByteRate: 1MB}"), "u.yaml:5: spec.quotas.producerByteRate is 1MB; it must be a whole number from 0 to 2147483647"},
		{simple, userYAML("a", "quotas: {controllerMutationRate: .nan}"), `u.yaml:5: spec.quotas.controllerMutationRate is ".nan"; it must be a number`},
		{simple, userYAML("a", "authentication: {type: scram-sha-512, password: hunter2}"), "u.yaml:5: spec.authentication.password must name a Secret"},
		{simple, userYAML("a", fromSecret) + secretYAML("s", "data: {other: hunter2}"), "u.yaml:5: the Secret s in u.yaml:7 has no key pw"},
		{simple, userYAML("a", fromSecret) + secretYAML("s", "data: {pw: hunter2}"), "u.yaml:10: data.pw of Secret s is not base64"},
		{simple, withRules("a", "{operations: [Read]}"), rule + " has no resource"},
		{simple, withRules("a", "{resource: {type: cluster}}"), rule + " has no operations"},
		{simple, withRules("a", "{resource: {type: cluster}, operation: All, operations: [All]}"), rule + " has operation and operations"},
		{simple, withRules("a", "{resource: {type: cluster}, operations: [read]}"), rule + `.operations[0] is "read"; it must be Read, Write,`},
		{simple, withRules("a", "{resource: {type: topic}, operations: [Read]}"), rule + ".resource has no name"},
		{simple, withRules("a", "{resource: {type: topic, name: t, patternType: prefixed}, operations: [Read]}"), rule + `.resource.patternType is "prefixed"; it must be literal or prefix`},
		{simple, "&a {kind: List, items: [*a]}", "u.yaml:1: the alias *a contains itself"},
	} {
		_, err := loadText(c.kafka, c.more)
		if err == nil || !strings.HasPrefix(err.Error(), c.want) || strings.Contains(err.Error(), "\n") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("got  %v\nwant %s", err, c.want)
		}
	}
}
