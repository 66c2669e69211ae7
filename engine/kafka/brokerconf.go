package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
	"trial/internal/text/spell"
)

// Validate checks broker configs: each key must be one of Kafka's, and each value one that
// Kafka accepts at startup. It reports all errors, sorted by key.
func Validate(settings map[string]string) error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if OfAuthorizer(name) {
			continue
		}
		d := cmp.Or(configs.Broker(name), OfListener(name))
		if d == nil {
			errs = append(errs, fmt.Errorf("%s: Kafka has no such broker config%s", name, Suggest(name)))
			continue
		}
		if want, ok := d.Want(settings[name]); !ok {
			errs = append(errs, fmt.Errorf("%s = %q: must be %s", name, settings[name], want))
		}
	}
	if len(errs) == 0 {
		if err := configs.CheckTogether(settings); err != nil {
			errs = append(errs, errors.New(strings.TrimPrefix(err.Error(), "requirement failed: ")))
		}
	}
	if err := checkAuthorizer(settings); err != nil {
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// OfListener returns the definition of a config that is set for one listener, or for one of its SASL mechanisms,
// as in listener.name.external.max.connections; nil for other names.
func OfListener(name string) *configs.Def {
	rest, ok := strings.CutPrefix(name, "listener.name.")
	for ok {
		if _, rest, ok = strings.Cut(rest, "."); ok && configs.Broker(rest) != nil {
			return configs.Broker(rest)
		}
	}
	return nil
}

// Suggest returns the end of an error message about an unknown key: the most similar known
// key.
func Suggest(name string) string {
	if t := configs.Topic(name); t != nil && len(t.Synonyms) > 0 {
		return fmt.Sprintf("; %s is a topic configuration, the broker's default for it is %s", name, t.Synonyms[0].Name)
	}
	if g := configs.Group(name); g != nil && len(g.Synonyms) > 0 {
		return fmt.Sprintf("; %s is a group configuration, the broker's default for it is %s", name, g.Synonyms[0].Name)
	} else if g != nil {
		return fmt.Sprintf("; %s is a group configuration, so set it for each group", name)
	}
	best := spell.Closest(name, xslices.Map(configs.Brokers(), func(d configs.Def) string { return d.Name }), len(name)/3+1)
	if best == "" {
		return ""
	}
	return "; did you mean " + best + "?"
}

// OnlySettings rejects configs for the identity and the addresses of a node. It is for
// callers that set these in another way.
func OnlySettings(settings map[string]string) error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if configs.Place(name) && name != "metadata.log.dir" {
			errs = append(errs, fmt.Errorf("%s cannot be set for all brokers: it is for the identity or the addresses of one node", name))
		}
	}
	return errors.Join(errs...)
}

// NoEffect lists the settings that Kafka has and that have no effect here, sorted.
func NoEffect(settings map[string]string) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if d := configs.Broker(name); d != nil && d.Inert {
			names = append(names, name)
		}
	}
	return names
}

// RequestMaxBytes is the largest request that a broker with these settings accepts
// (socket.request.max.bytes). The host of the broker needs this limit.
func RequestMaxBytes(settings map[string]string) int {
	return int(newSettings(settings).long("socket.request.max.bytes"))
}

// brokerSettings are validated settings, in the form in which Kafka prints them. Missing keys
// have Kafka's defaults.
type brokerSettings struct {
	set     map[string]string
	texts   map[string]string // results of str, which every fetch needs
	numbers map[string]int64  // results of long
}

func newSettings(set map[string]string) brokerSettings {
	s := brokerSettings{map[string]string{}, map[string]string{}, map[string]int64{}}
	for name, v := range set { // unordered: they go into a map
		if d := configs.Broker(name); d != nil {
			s.set[name], _ = d.Parse(v) // Boot validates
		}
	}
	return s
}

// str returns the value of a known key.
func (s brokerSettings) str(name string) string {
	v, known := s.texts[name]
	if !known {
		if v, known = s.set[name]; !known {
			v = configs.Setting(name).Default
		}
		s.texts[name] = v
	}
	return v
}

func (s brokerSettings) long(name string) int64 {
	n, known := s.numbers[name]
	if !known {
		d := configs.Setting(name)
		if v, set := s.set[name]; set || !d.Null {
			n = d.Number(cmp.Or(v, d.Default))
		}
		s.numbers[name] = n
	}
	return n
}

func (s brokerSettings) ms(name string) clock.Duration { return clock.Ms(s.long(name)) }

func (s brokerSettings) bool(name string) bool { return s.str(name) == "true" }
