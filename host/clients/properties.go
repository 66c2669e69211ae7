package clients

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/client"
	"trial/engine/kafka/sasl"
	"trial/host/configfile"
	"trial/host/internal/tlsconf"
)

// Properties are the configs of a client. The zero value is for a listener without TLS and SASL.
type Properties struct {
	// Request and Session are request.timeout.ms and session.timeout.ms; 0 if they are not set.
	Request, Session time.Duration
	// Ignored are the names of the configs without an effect, sorted.
	Ignored []string

	login client.Login
	tls   *tlsconf.Conf // nil without TLS
}

// Login returns the SASL credentials of the clients. It is zero without SASL.
func (p *Properties) Login() client.Login { return p.login }

// Protocol returns security.protocol.
func (p *Properties) Protocol() string {
	protocol := "PLAINTEXT"
	if p.tls != nil {
		protocol = "SSL"
	}
	if p.login.Mechanism != "" {
		return "SASL_" + protocol
	}
	return protocol
}

// ReadProperties reads a file with the configs of Java's client or of librdkafka, and the key stores that it names.
func ReadProperties(path string) (Properties, error) {
	set, err := configfile.Read(path)
	if err != nil {
		return Properties{}, err
	}
	p, err := parseProperties(set)
	if err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return p, err
}

// configs are the content of a file. They note which names were read.
type configs struct {
	set  map[string]string
	read map[string]bool
}

// get returns the value of the first of the names that is set.
func (c *configs) get(names ...string) (value string) {
	for _, name := range names {
		c.read[name] = true
		value = cmp.Or(value, strings.TrimSpace(c.set[name]))
	}
	return value
}

func parseProperties(set map[string]string) (p Properties, err error) {
	if _, err := configfile.Resolve(os.LookupEnv, set); err != nil {
		return p, err
	}
	c := &configs{set, map[string]bool{"bootstrap.servers": true}}
	protocol := strings.ToUpper(cmp.Or(c.get("security.protocol"), "PLAINTEXT"))
	if !slices.Contains([]string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, protocol) {
		return p, fmt.Errorf("security.protocol is %s: it must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL", protocol)
	}
	if strings.HasSuffix(protocol, "SSL") {
		if p.tls, err = c.encryption(); err != nil {
			return p, err
		}
	}
	if strings.HasPrefix(protocol, "SASL_") {
		if p.login, err = c.login(); err != nil {
			return p, err
		}
	}
	if p.Request, err = c.duration("request.timeout.ms"); err != nil {
		return p, err
	}
	p.Session, err = c.duration("session.timeout.ms")
	p.Ignored = slices.DeleteFunc(slices.Sorted(maps.Keys(set)), func(name string) bool { return c.read[name] })
	return p, err
}

func (c *configs) duration(name string) (time.Duration, error) {
	text := c.get(name)
	if text == "" {
		return 0, nil
	}
	ms, err := strconv.Atoi(text)
	if err != nil || ms < 100 || ms > 600_000 {
		return 0, fmt.Errorf("%s must be a number from 100 to 600000", name)
	}
	return time.Duration(ms) * time.Millisecond, nil
}

func (c *configs) login() (client.Login, error) {
	const known = "PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512"
	l := client.Login{Mechanism: strings.ToUpper(c.get("sasl.mechanism", "sasl.mechanisms")), User: c.get("sasl.username"), Password: c.get("sasl.password")}
	if l.Mechanism == "" {
		return l, errors.New("sasl.mechanism is missing: set it to " + known)
	} else if l.Mechanism != client.Plain && l.Mechanism != client.ScramSHA256 && l.Mechanism != client.ScramSHA512 {
		return l, fmt.Errorf("sasl.mechanism is %s, which Trial's clients do not have: use %s", l.Mechanism, known)
	}
	if text := c.get("sasl.jaas.config"); text != "" {
		j, err := sasl.ParseJAAS(text)
		if err != nil {
			return l, fmt.Errorf("sasl.jaas.config: %w", err)
		}
		if strings.EqualFold(j.Options["tokenauth"], "true") {
			return l, errors.New("sasl.jaas.config has tokenauth, but Trial's clients have no delegation tokens: use the name and password of a user")
		}
		l.User, l.Password = j.Options["username"], j.Options["password"]
	}
	if l.User == "" || l.Password == "" {
		return l, errors.New(`the user or the password is missing: set sasl.username and sasl.password, or sasl.jaas.config with username="…" and password="…"`)
	}
	return l, nil
}
