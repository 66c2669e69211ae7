// Package oauth has the tokens of SASL/OAUTHBEARER, with the configs of Kafka (KIP-255, KIP-768, KIP-1139): validators for
// the tokens of clients, and the tokens with which a node authenticates at other nodes.
//
// # Validating tokens
//
// The node doesn't start if it can't read the JWKS. During a later outage, the last keys stay in use. A token with an
// unknown key is rejected, and the node fetches the JWKS again for the next attempt.
//
//   - A token needs sub, iat and exp. Its scopes must be distinct and non-empty, and grant no permissions.
//   - A rejected client gets only {"status":"invalid_token"}; the broker logs the reason.
//   - Without expected.audience, a token with aud is rejected. "*" accepts any audience, which Kafka doesn't offer.
//   - Kafka's configs for claim names, clock skew, refreshes and retries apply. A session ends at exp regardless of the
//     skew.
//   - The algorithms are RS, PS, ES and HS with 256, 384 and 512 bits, and EdDSA with Ed25519. RSA keys need 2048 bits.
//     A token may be up to 128 KiB, and a JWKS up to 1 MiB.
//   - For https, the node trusts the operating system's certificates, or the login module's ssl.truststore.* options.
//   - Without a JWKS or a callback handler, unsecured tokens are checked against the JAAS options unsecuredValidator*,
//     and the node logs a warning.
//
// # Tokens for logins between nodes
//
// Nodes get and renew tokens like Kafka's clients. These configs start with "sasl.oauthbearer.":
//
//   - grant client_credentials with a secret: token.endpoint.url, client.credentials.client.id,
//     client.credentials.client.secret and scope; or the JAAS options clientId, clientSecret and scope (not
//     URL-encoded)
//   - grant client_credentials with an assertion: assertion.file, or assertion.private.key.file and the other
//     assertion.*
//   - grant jwt-bearer: the same, with Kafka's JwtBearerJwtRetriever as jwt.retriever.class
//   - a file: token.endpoint.url=file:///etc/kafka/token
//   - unsecured: no token endpoint, and the JAAS options unsecuredLogin*
//
// # Differences from Kafka
//
//   - With a JWKS but no callback handler, Kafka accepts unsecured tokens. Trial requires signatures, unless the
//     handler is OAuthBearerUnsecuredValidatorCallbackHandler.
//   - With OAuthBearerValidatorCallbackHandler and either no JWKS or ClientJwtValidator, Kafka verifies no signatures.
//     Trial doesn't start.
//   - Kafka ignores a token endpoint without a callback handler. Trial uses it.
//   - Kafka loads other classes as handlers, validators or retrievers. Trial doesn't start.
//   - Kafka requires each URL and file to be listed in org.apache.kafka.sasl.oauthbearer.allowed.urls or .files. Trial
//     doesn't, because only static configs can name them.
//   - After an unknown key, Kafka fetches the JWKS once a minute per key. Trial fetches it once a second for all keys.
//
// # Invariants
//
//   - a listener accepts either signed tokens or unsecured ones, never both
//   - only keys from sasl.oauthbearer.jwks.endpoint.url verify a token; a token cannot name a key of its own or a URL
//   - a validator never waits for the network
//   - errors and log lines contain no token, client secret or private key
//
// Not here: the messages that carry a token (engine/kafka/sasl), TLS (host/internal/tlsconf).
package oauth
