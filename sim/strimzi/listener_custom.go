package strimzi

import (
	"regexp"
	"slices"
	"strings"
)

// oauthOptions are the settings of Strimzi's OAuth library that Kafka has, too: the field of a
// listener of type oauth, the option in a JAAS config, and Kafka's config.
var oauthOptions = []struct{ field, option, config string }{
	{"jwksEndpointUri", "oauth.jwks.endpoint.uri", jwksConfig},
	{"validIssuerUri", "oauth.valid.issuer.uri", "sasl.oauthbearer.expected.issuer"},
	{"userNameClaim", "oauth.username.claim", "sasl.oauthbearer.sub.claim.name"},
}

const (
	oauthMechanism = "OAUTHBEARER"
	jwksConfig     = "sasl.oauthbearer.jwks.endpoint.url"
	audienceConfig = "sasl.oauthbearer.expected.audience"
	claimCheck     = "oauth.custom.claim.check"
	oauthHandler   = "oauthbearer.sasl.server.callback.handler.class"
	oauthJAAS      = "oauthbearer.sasl.jaas.config"
	// The classes that validate a JWT with a key set, in Kafka and in Strimzi's library.
	kafkaValidator   = "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"
	strimziValidator = "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler"
)

// readOAuth reads authentication of type oauth, which only v1beta2 has.
func (l *Listener) readOAuth(f field) {
	options := map[string]string{}
	for _, kv := range present(f.fields()) {
		k := slices.IndexFunc(oauthOptions, func(o struct{ field, option, config string }) bool { return o.field == kv.name })
		switch {
		case k >= 0:
			options[oauthOptions[k].option], _ = kv.text()
		case kv.name == "clientId":
			options["oauth.client.id"], _ = kv.text()
		case kv.name == "checkAudience":
			options["oauth.check.audience"], _ = kv.configText()
		case kv.name == "customClaimCheck":
			options[claimCheck], _ = kv.text()
		case kv.name != "type":
			f.r.ignore(kv.path)
		}
	}
	l.SASL = true
	l.set(enabledMechanisms, oauthMechanism)
	l.useOAuth(options)
}

// useOAuth replaces Strimzi's validation of tokens by Kafka's.
func (l *Listener) useOAuth(options map[string]string) {
	l.set(oauthHandler, kafkaValidator)
	l.set(oauthJAAS, "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;")
	for _, o := range oauthOptions {
		if v := options[o.option]; v != "" {
			l.set(o.config, v)
		}
	}
	audience := "*"
	if options["oauth.check.audience"] == "true" {
		audience = options["oauth.client.id"]
	}
	l.set(audienceConfig, audience)
	if options[claimCheck] != "" {
		l.Unsupported = "custom checks of claims are not supported, so it would accept too many tokens"
	}
	if l.Config(jwksConfig) == "" {
		l.Unsupported = "it has no JWKS endpoint, and tokens are not checked by introspection"
	}
}

var jaasOption = regexp.MustCompile(`([\w.]+)\s*=\s*(?:"([^"]*)"|([^\s";]+))`)

// readCustom reads authentication of type custom, whose listenerConfig has Kafka's own configs.
func (l *Listener) readCustom(f field) {
	for _, x := range f.open([]string{"type", "sasl", "listenerConfig"}) {
		switch x.name {
		case "sasl":
			l.SASL = x.boolean()
		case "listenerConfig":
			for _, kv := range x.secretFields() {
				if strings.HasPrefix(kv.name, "ssl.keystore.") {
					f.r.ignore(kv.path + " (set by Strimzi)")
				} else if v, ok := kv.nodeConfig(); ok {
					l.set(kv.name, strings.TrimSpace(v))
				}
			}
		}
	}
	if l.Config(oauthHandler) == strimziValidator {
		options := map[string]string{}
		for _, m := range jaasOption.FindAllStringSubmatch(l.Config(oauthJAAS), -1) {
			options[m[1]] = m[2] + m[3]
			mapped := slices.ContainsFunc(oauthOptions, func(o struct{ field, option, config string }) bool { return o.option == m[1] })
			if !mapped && m[1] != "oauth.client.id" && m[1] != "oauth.check.audience" {
				f.r.ignore(f.path + ": the option " + m[1])
			}
		}
		l.useOAuth(options)
	}
	for _, s := range l.Configs {
		if strings.HasSuffix(s.Key, ".class") && !strings.HasPrefix(s.Value, "org.apache.kafka.") {
			l.Unsupported = "it needs the Java class " + s.Value
		}
		if strings.Contains(s.Value, "${") {
			l.Unsupported = s.Key + " has a placeholder, and config providers are not supported"
		}
	}
	if l.SASL && (len(l.mechanisms()) == 0 || slices.Contains(l.mechanisms(), "GSSAPI")) {
		l.Unsupported = "it needs a SASL mechanism other than GSSAPI in " + enabledMechanisms
	}
}
