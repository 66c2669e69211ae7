package kafkaenv

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"trial/engine/kafka/sasl"
	"trial/host/clientfile"
)

const (
	clientUsers     = "KAFKA_CLIENT_USERS"
	clientPasswords = "KAFKA_CLIENT_PASSWORDS"

	defaultUser     = "user"
	defaultPassword = "bitnami"
)

// useLogins gives the listeners with SASL their mechanisms, login modules and users.
func (b *bitnami) useLogins() error {
	names, passwords := cmp.Or(b.env[clientUsers], b.env["KAFKA_BROKER_USER"]), cmp.Or(b.env[clientPasswords], b.env["KAFKA_BROKER_PASSWORD"])
	declared := names+passwords != ""
	secured := b.listenersWith("SASL")
	if len(secured) == 0 {
		if declared {
			b.warn("%s has no effect: no listener has the protocol SASL_PLAINTEXT or SASL_SSL", clientUsers)
		}
		return nil
	}
	mounted := b.find("kafka_jaas.conf")
	file := cmp.Or(mounted, jaasFileOf(b.env["KAFKA_OPTS"]))
	if !declared && slices.ContainsFunc(b.Flags, func(f Flag) bool { return f.Name == "user" }) {
		return b.readJAAS(file, b.readFile) // --user completes the listeners
	}
	b.setDefault(enabledMechanisms, sasl.Plain+","+sasl.ScramSHA256+","+sasl.ScramSHA512)
	for _, listener := range secured {
		if b.isController(listener) {
			b.setDefault(prefixOf(listener)+enabledMechanisms, b.get(controllerMechanism))
		}
	}
	if !declared || mounted != "" {
		// The default user must not replace the users of a file that is missing or invalid.
		if err := b.readJAAS(file, b.readFile); err != nil && (mounted != "" || !b.hasClientLogins()) {
			return err
		}
	}
	clients, err := pairUsers(cmp.Or(names, defaultUser), cmp.Or(passwords, defaultPassword))
	if err != nil {
		return err
	}
	if !declared && b.hasClientLogins() { // everybody knows the password of the default user
		clients = nil
	}
	var guessable []string
	for _, listener := range secured {
		if !declared && b.get(jaasConfig)+b.get(prefixOf(listener)+jaasConfig) != "" {
			continue
		}
		for _, mechanism := range b.mechanisms(listener) {
			for _, u := range b.addLogin(listener, mechanism, clients) {
				if u.Password == defaultPassword && !slices.Contains(guessable, u.Name) {
					guessable = append(guessable, u.Name)
				}
			}
		}
	}
	if len(guessable) > 0 {
		b.warn("the users %q have the default password of Bitnami's image: set %s, KAFKA_INTER_BROKER_PASSWORD and KAFKA_CONTROLLER_PASSWORD", guessable, clientPasswords)
	}
	return b.readJAAS(file, b.readFile) // for OAUTHBEARER
}

// pairUsers returns the users from a list of names and a list of passwords.
func pairUsers(nameList, passwordList string) (users []User, err error) {
	separates := func(r rune) bool { return r == ',' || r == ';' || unicode.IsSpace(r) }
	names, passwords := strings.FieldsFunc(nameList, separates), strings.FieldsFunc(passwordList, separates)
	if len(names) != len(passwords) {
		return nil, fmt.Errorf("%s has %d names and %s has %d passwords: write one for each user; commas, semicolons and spaces separate them",
			clientUsers, len(names), clientPasswords, len(passwords))
	}
	for i, name := range names {
		users = append(users, User{name, passwords[i]})
	}
	return users, nil
}

// hasClientLogins reports whether the configs have a login module that is not for the controllers' listener.
func (b *bitnami) hasClientLogins() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(b.Configs)), func(name string) bool {
		listener, _, _ := strings.Cut(strings.TrimPrefix(name, "listener.name."), ".")
		return strings.HasSuffix(name, jaasConfig) && !b.isController(strings.ToUpper(listener))
	})
}

// addLogin sets the login module of a listener for PLAIN or SCRAM, unless there is one. It returns the users that it admits.
func (b *bitnami) addLogin(listener, mechanism string, users []User) []User {
	config, module := jaasConfigOf(listener, mechanism), plainModule
	if mechanism == sasl.ScramSHA256 || mechanism == sasl.ScramSHA512 {
		module = scramModule
	} else if mechanism != sasl.Plain || b.get(config) != "" {
		return nil
	}
	if b.isController(listener) {
		users = nil
	}
	text := module + " required;"
	// If the configs have a login for nodes, the default one is not added for SCRAM.
	if node, uses := b.nodeLogin(listener); uses == mechanism && (b.get(config) == "" || node.Password != defaultPassword) {
		text, users = clientfile.Login(module, node.Name, node.Password), append(slices.Clone(users), node)
	}
	for _, u := range users {
		if module == plainModule {
			text = strings.TrimSuffix(text, ";") + " " + clientfile.Quote("user_"+u.Name) + "=" + clientfile.Quote(u.Password) + ";"
		} else if i := slices.IndexFunc(b.Credentials, func(o User) bool { return o.Name == u.Name }); i < 0 {
			b.Credentials = append(b.Credentials, u)
		} else if b.Credentials[i] != u {
			b.warn("the user %q has two passwords; SCRAM accepts only one", u.Name)
		}
	}
	b.setDefault(config, text)
	return users
}

// nodeLogin returns the user and the mechanism of nodes at a listener. The mechanism is empty if nodes do not use it.
func (b *bitnami) nodeLogin(listener string) (u User, mechanism string) {
	switch {
	case b.isController(listener):
		return User{cmp.Or(b.env["KAFKA_CONTROLLER_USER"], "controller_user"), cmp.Or(b.env["KAFKA_CONTROLLER_PASSWORD"], defaultPassword)}, b.get(controllerMechanism)
	case strings.EqualFold(listener, cmp.Or(b.get("inter.broker.listener.name"), b.get("security.inter.broker.protocol"))):
		return User{cmp.Or(b.env["KAFKA_INTER_BROKER_USER"], defaultUser), cmp.Or(b.env["KAFKA_INTER_BROKER_PASSWORD"], defaultPassword)}, b.get(brokerMechanism)
	}
	return User{}, ""
}
