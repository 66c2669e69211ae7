// Package sasl (internal) has the mechanisms with which clients authenticate: the server's side of PLAIN,
// SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER, and the client's side for connections between nodes. It also reads
// the JAAS configs that contain their passwords and options.
//
// # Logins and sessions
//
// A node doesn't start with GSSAPI. Nodes log in to each other with the username and password in the listener's JAAS
// config, and to controllers with sasl.mechanism.controller.protocol. With PLAIN, a node doesn't start if its own
// listener would reject its login. As in Kafka, a quorum of several controllers can't use SCRAM, because they have no
// credentials before their first election. Also as in Kafka, SCRAM names must be ASCII, and passwords aren't normalized
// with SASLprep.
//
// A session ends when its token expires, or after connections.max.reauth.ms. The client must reauthenticate before
// then, at most once a second. Removing a token, key or password doesn't end a session.
//
// # Delegation tokens
//
// kafka-delegation-tokens.sh and the delegation.token.* configs work as in Kafka, with the same permissions. Without an
// authorizer, any client with SASL or a certificate can create tokens for any owner, and describe all tokens. An
// expired token fails at login. Kafka instead accepts it until it is removed, and closes the connection at the first
// request.
//
// # Invariants
//
//   - an exchange succeeds only if the client has proved that it knows the credential
//   - a wrong password and an unknown user get the same error. As in Kafka, SCRAM rejects the unknown user one message earlier
//   - no exchange blocks or panics, whatever the client sends
//
// Not here: Kafka's requests that carry the messages (package kafka), the storage of credentials, the content of a token
// of OAUTHBEARER (host/internal/oauth).
package sasl
