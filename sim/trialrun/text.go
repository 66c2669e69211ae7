package trialrun

import (
	"fmt"
	"strconv"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/file/textfile"
	"trial/sim/climate"
)

// PlanVersion is the version of the plan text that this build reads and writes.
const PlanVersion = 1

// String returns the text of the plan, which System.ParsePlan reads.
func (p Plan) String() string {
	var b strings.Builder
	line := func(key, value string) { fmt.Fprintf(&b, "%-9s%s\n", key, value) }
	line("plan", strconv.Itoa(PlanVersion))
	line("system", p.System)
	line("seed", SeedString(p.Seed))
	line("for", p.For.String())
	line("liveness", p.Liveness.String())
	line("servers", strconv.Itoa(p.Servers))
	line("clients", strconv.Itoa(p.Clients))
	line("buggify", strconv.FormatBool(p.Buggify))
	if p.Mutant != "" {
		line("mutant", p.Mutant)
	}
	line("net", climate.PrintFields(p.Net.Fields()))
	line("disk", climate.PrintFields(p.Disk.Fields()))
	for _, k := range p.Knobs {
		line("knob", k.Name+"="+strconv.FormatInt(k.Value, 10))
	}
	b.WriteString("faults\n")
	b.WriteString(p.Faults.String())
	return b.String()
}

// SeedString returns a seed as it is written in plans: 0x and 16 digits.
func SeedString(seed uint64) string { return fmt.Sprintf("0x%016x", seed) }

// ParseSeed parses a seed: hexadecimal with 0x, or decimal.
func ParseSeed(text string) (uint64, error) { return climate.ParseSeed(text) }

// ParsePlan parses the text of a plan of this system and validates it. Missing lines get default
// values. Lines that start with # are comments. Errors contain the line number.
func (s *System) ParsePlan(text string) (Plan, error) {
	p := s.blank()
	p.System = ""
	schedule, err := climate.ReadLines(strings.Split(textfile.Text(text), "\n"), PlanVersion, func(_ string, words []string) error {
		if err := s.parseLine(&p, words[0], words[1:]); err != nil {
			return fmt.Errorf("%s: %w", words[0], err)
		}
		return nil
	})
	if err != nil {
		return p, err
	}
	if p.Faults, err = faults.Parse(schedule); err != nil {
		return p, err
	}
	return p, s.Validate(&p)
}

func (s *System) parseLine(p *Plan, key string, rest []string) (err error) {
	switch key {
	case "net":
		return climate.ParseFields(rest, p.Net.Fields())
	case "disk":
		return climate.ParseFields(rest, p.Disk.Fields())
	}
	if len(rest) != 1 {
		return fmt.Errorf("one value expected, not %d", len(rest))
	}
	v := rest[0]
	switch key {
	case "plan":
		if v != strconv.Itoa(PlanVersion) {
			return fmt.Errorf("this build reads plans of version %d, not %s", PlanVersion, v)
		}
	case "system":
		p.System = v
	case "seed":
		p.Seed, err = ParseSeed(v)
	case "for":
		p.For, err = clock.Parse(v)
	case "liveness":
		p.Liveness, err = clock.Parse(v)
	case "servers":
		err = climate.Set(&p.Servers, v)
	case "clients":
		err = climate.Set(&p.Clients, v)
	case "buggify":
		err = climate.Set(&p.Buggify, v)
	case "mutant":
		p.Mutant = v
	case "knob":
		name, value, ok := strings.Cut(v, "=")
		k := Setting{Name: name}
		if k.Value, err = strconv.ParseInt(value, 10, 64); !ok || err != nil {
			return fmt.Errorf("%q is not of the form name=number", v)
		}
		if err := s.checkKnob(k); err != nil {
			return err
		}
		p.SetKnob(name, k.Value)
	default:
		return fmt.Errorf("unknown key; known are plan, system, seed, for, liveness, servers, clients, buggify, mutant, net, disk, knob, faults")
	}
	return err
}
