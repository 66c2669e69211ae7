package kafkaenv

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/internal/file/textfile"
)

const (
	jaasConfig          = "sasl.jaas.config"
	enabledMechanisms   = "sasl.enabled.mechanisms"
	brokerMechanism     = "sasl.mechanism.inter.broker.protocol"
	controllerMechanism = "sasl.mechanism.controller.protocol"

	plainModule = "org.apache.kafka.common.security.plain.PlainLoginModule"
	scramModule = "org.apache.kafka.common.security.scram.ScramLoginModule"
)

// jaasOption matches the option of the JVM that names a JAAS file. A second = means "only this file".
var jaasOption = regexp.MustCompile(`-Djava\.security\.auth\.login\.config==?(?:"([^"]*)"|'([^']*)'|([^\s"']*))`)

// mechanismsOf lists the SASL mechanisms of each login module.
var mechanismsOf = map[string][]string{
	plainModule: {"plain"},
	scramModule: {"scram-sha-256", "scram-sha-512"},
	"org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule": {"oauthbearer"},
}

// AddJAAS adds the login modules of the JAAS file that the JVM options name to the configs of a server.properties.
// overrides has the configs that replace those of the file.
func AddJAAS(set, overrides map[string]string, options string, readFile func(string) ([]byte, error)) error {
	n := Node{Configs: maps.Clone(set)}
	maps.Copy(n.Configs, overrides)
	err := n.readJAAS(jaasFileOf(options), readFile)
	for name, value := range n.Configs { // unordered: they go into a map
		if _, overridden := overrides[name]; !overridden {
			set[name] = value
		}
	}
	return err
}

// jaasFileOf returns the JAAS file that options of the JVM name, or "".
func jaasFileOf(options string) string {
	found := jaasOption.FindAllStringSubmatch(options, -1)
	if len(found) == 0 {
		return ""
	}
	return strings.TrimPrefix(strings.Join(found[len(found)-1][1:], ""), "file:")
}

// jaasConfigOf returns the name of the config with the login module of a listener and a mechanism.
func jaasConfigOf(listener, mechanism string) string {
	return prefixOf(listener) + strings.ToLower(mechanism) + "." + jaasConfig
}

// mechanisms returns the SASL mechanisms that the node uses at a listener; none if the configs name none.
func (n *Node) mechanisms(listener string) []string {
	if list, _ := n.listeners(listeners); find(list, listener) < 0 { // a broker only connects to the controllers
		return configs.List(n.get(controllerMechanism))
	}
	return configs.List(cmp.Or(n.get(prefixOf(listener)+enabledMechanisms), n.get(enabledMechanisms)))
}

// readJAAS sets sasl.jaas.config for each SASL listener from a JAAS file. A listener uses the section
// NAME.KafkaServer, or else KafkaServer. Its own configs have priority, and if all listeners have them, the file is
// not read (JaasContext.loadServerContext).
func (n *Node) readJAAS(file string, readFile func(string) ([]byte, error)) error {
	used := slices.DeleteFunc(n.listenersWith("SASL"), func(listener string) bool {
		list := n.mechanisms(listener)
		return len(list) > 0 && !slices.ContainsFunc(list, func(m string) bool { return n.get(jaasConfigOf(listener, m)) == "" })
	})
	if file == "" || len(used) == 0 {
		return nil
	}
	data, err := readFile(file)
	if err != nil {
		return fmt.Errorf("KAFKA_OPTS names a JAAS file: %w", err)
	}
	text, err := textfile.CheckedText(string(data))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	sections, err := parseJAASFile(text)
	if err != nil {
		return fmt.Errorf("%s:%w", file, err)
	}
	for _, name := range used {
		name = strings.ToLower(name)
		modules, ok := sections[name+".KafkaServer"]
		if !ok {
			modules = sections["KafkaServer"]
		}
		for _, module := range modules {
			class, _, _ := strings.Cut(module, " ")
			for _, mechanism := range mechanismsOf[class] {
				n.setDefault(jaasConfigOf(name, mechanism), module)
			}
		}
	}
	return nil
}

// jaasToken matches space, a comment, a quoted value, a punctuation mark or a word, at the start of a text.
var jaasToken = regexp.MustCompile(`^(?s:(\s+|//[^\n]*|/\*.*?\*/)|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[{};=]|[^\s{};="'/]+)`)

// jaasValue matches the value of an option without quotes. As in sasl.ParseJAAS, it may contain a slash.
var jaasValue = regexp.MustCompile(`^()/?[^\s{};="'/*][^\s{};="']*`)

// parseJAASFile returns the login modules of each section, in the form of sasl.jaas.config
// (javax.security.auth.login.Configuration). An error starts with a line number and quotes nothing.
func parseJAASFile(text string) (map[string][]string, error) {
	p := jaasParser{sections: map[string][]string{}}
	line := 1
	for text != "" {
		m := jaasToken.FindStringSubmatch(text)
		if value := jaasValue.FindStringSubmatch(text); value != nil && p.inOption {
			m = value
		}
		if m == nil {
			return nil, fmt.Errorf("%d: a quoted value or a comment has no end, or a / is outside of a value", line)
		}
		if m[1] == "" {
			if err := p.next(m[0]); err != nil {
				return nil, fmt.Errorf("%d: %w", line, err)
			}
		}
		line += strings.Count(m[0], "\n")
		text = text[len(m[0]):]
	}
	if p.inSection || len(p.words) > 0 {
		return nil, fmt.Errorf("%d: the last section does not end with };", line)
	}
	return p.sections, nil
}

// jaasParser collects the tokens of a JAAS file.
type jaasParser struct {
	sections  map[string][]string
	section   string
	inSection bool
	words     []string // since the last brace or semicolon; an option is one word
	inOption  bool     // the last token was =
}

func (p *jaasParser) next(token string) error {
	switch {
	case p.inOption && strings.Contains("{};=", token):
		return errors.New(`an option has no value: write name="value"`)
	case p.inOption, token == "=" && len(p.words) > 2:
		p.words[len(p.words)-1] += token
		p.inOption = !p.inOption
	case token == "{" && !p.inSection && len(p.words) == 1:
		p.section, p.inSection, p.words = strings.Trim(p.words[0], `"'`), true, nil
		p.sections[p.section] = nil
	case token == "}" && p.inSection && len(p.words) == 0:
		p.inSection = false
	case token == ";" && p.inSection && len(p.words) >= 2:
		p.sections[p.section] = append(p.sections[p.section], strings.Join(p.words, " ")+";")
		p.words = nil
	case token == ";" && !p.inSection && len(p.words) == 0:
	case strings.Contains("{};=", token):
		return errors.New(`write sections of the form KafkaServer { CLASS required name="value"; };`)
	default:
		p.words = append(p.words, token)
	}
	return nil
}
