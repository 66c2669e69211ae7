// Package tlsconf encrypts the connections of a listener with the ssl.* configs of Kafka: key stores and trust
// stores in PEM, PKCS12 and JKS, client certificates with the principals that Kafka derives from them, renewed files, and
// changes of the configs at run time.
//
// # Supported configs
//
//   - ssl.keystore.*, ssl.truststore.*: PEM files or text, PKCS12 and JKS. A PEM key must be PKCS#8. A PKCS12 key store
//     must hold exactly one key; in a JKS, the first alias is used. As in Java, a PKCS12 trust store needs its
//     password.
//   - ssl.key.password: for a key in a JKS, or in PEM with PBES2 and PBKDF2, or with PBE-SHA1-3DES.
//   - ssl.client.auth: as in Kafka, a SASL_SSL listener uses only the config with its listener prefix.
//   - ssl.endpoint.identification.algorithm: https or empty, for connections between nodes.
//   - ssl.enabled.protocols, ssl.protocol: TLSv1.2 and TLSv1.3; older ones are ignored. ssl.protocol limits only
//     outgoing connections.
//   - ssl.cipher.suites: the suites of crypto/tls; others are ignored with a warning. TLSv1.3 suites can't be selected.
//     The key that simrun serve --tls generates is ECDSA, or RSA if these suites require it.
//   - ssl.principal.mapping.rules: RE2 syntax, so no lookahead.
//
// A node also presents a listener's certificate when it connects to the same listener on another node. A connection
// counts towards max.connections only after its handshake, which may take up to 30 seconds.
//
// # Stricter than Java
//
//   - Keys must be RSA (not RSA-PSS), ECDSA or Ed25519. SHA-1 signatures and negative serial numbers are rejected.
//   - Validity and extended key usage are also checked in the trust store, so an expired self-signed certificate fails.
//   - A password-protected PKCS12 file needs a MAC with SHA-1, SHA-256 or SHA-512.
//
// # Certificate rotation
//
// A replaced file is used for the next connection, whereas Kafka waits until a client sets its path again.
// kafka-configs.sh can also change ssl.keystore.*, ssl.truststore.* and ssl.key.password for one broker and listener.
// As in Kafka, these values are stored unencrypted in the metadata log. The files named in server.properties must still
// exist at the next start.
//
// The broker logs the reason and keeps the previous stores if:
//
//   - it can't read a store, or the listener had no trust store before
//   - the distinguished name changes or an alternative name is missing, unless ssl.allow.dn.changes or
//     ssl.allow.san.changes is set
//   - brokers with the old and new stores would reject each other. To change the CA, add it to all trust stores, then
//     replace the key stores, then remove the old CA
//
// A rejected request gets INVALID_REQUEST. Only a client that may alter configs sees errors about files.
//
// # Passwords from config providers
//
// config.providers accepts Kafka's EnvVarConfigProvider, FileConfigProvider and DirectoryConfigProvider, with their
// allowlist.pattern and allowed.paths. Providers are applied once, to the node's startup configs, and never to values
// that clients send. A placeholder without a value stays as written, with a warning. An unreadable file, or a
// placeholder for another provider class, is an error. A file may be up to 1 MiB, and a symbolic link can't lead out of
// allowed.paths.
//
// # Invariants
//
//   - an error and a log line never contain a password or a key
//   - if a renewed file or a changed config is invalid, the last valid stores stay in use
//
// Not here: sockets and deadlines (package host), SASL (engine/kafka/sasl).
package tlsconf
