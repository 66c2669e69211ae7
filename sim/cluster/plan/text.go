package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/client/workload"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/climate"
)

// PlanVersion is the version of the plan text that this build writes. Plans of version 1 are migrated on loading.
const PlanVersion = 2

// String returns the text of the plan, which ParsePlan reads.
func (p Plan) String() string {
	var b strings.Builder
	line := func(key, value string) { fmt.Fprintf(&b, "%-9s%s\n", key, value) }
	line("plan", strconv.Itoa(PlanVersion))
	line("seed", SeedString(p.Seed))
	line("scenario", p.Scenario)
	if p.Engine != nil {
		line("engine", p.Engine.Name)
	}
	if p.FileSystem != "" {
		line("fs", string(p.FileSystem))
	}
	line("mode", string(p.Mode))
	line("for", p.For.String())
	line("brokers", strconv.Itoa(int(p.Brokers)))
	line("buggify", strconv.FormatBool(p.Buggify))
	if p.Kafka != "" {
		line("kafka", p.Kafka)
	}
	if p.KRaft != 0 {
		line("kraft", strconv.Itoa(p.KRaft))
	}
	if p.Txn != 0 {
		line("txn", strconv.Itoa(p.Txn))
	}
	line("elr", strconv.FormatBool(p.ELR))
	line("linger", strconv.FormatBool(p.Linger))
	if p.Inspect {
		line("inspect", "true  # also check the in-memory state of the brokers")
	}
	if p.Rest {
		line("rest", "true")
	}
	if p.Minority.Action != "" {
		line("minority", p.Minority.String())
	}
	if p.Start != (Start{}) {
		line("start", climate.PrintFields(p.Start.fields()))
	}
	if p.Mutant != "" {
		line("mutant", p.Mutant)
	}
	line("net", climate.PrintFields(p.Net.Fields()))
	line("disk", climate.PrintFields(p.Disk.Fields()))
	for _, n := range p.Nodes {
		line("node", n.String())
	}
	p.printSettings(line)
	for _, n := range p.Names {
		line("name", n.Key+"="+encodeName(n.Value))
	}
	p.printAccess(line)
	for i := range p.Clients {
		line("client", p.Clients[i].line())
	}
	for _, a := range p.Actions {
		line("do", a.String())
	}
	line("faults", "")
	b.WriteString(p.Faults.String())
	return strings.ReplaceAll(b.String(), " \n", "\n")
}

// printSettings prints the lines with configs, and their origins.
func (p *Plan) printSettings(line func(key, value string)) {
	for _, s := range p.Settings {
		line("set", s.Key+"="+s.Value)
	}
	for _, u := range p.Updates {
		line("update", u.String())
	}
	for _, t := range p.Topics {
		line("topic", t.line())
	}
	if words := p.drawnWords(); len(words) > 0 {
		line("drawn", strings.Join(words, " "))
	}
}

// SeedString returns a seed as it is written in flags, plans and reports: 0x and 16 digits.
func SeedString(seed uint64) string { return fmt.Sprintf("0x%016x", seed) }

// ParseSeed parses a seed: hexadecimal with 0x, or decimal.
func ParseSeed(s string) (uint64, error) { return climate.ParseSeed(s) }

// ParsePlan parses the text of a plan and validates it. Lines that start with # are comments. A line
// that ends with a backslash continues on the next line. Errors contain the line number.
func ParsePlan(text string) (Plan, error) { return ParseFor(text, "") }

// ParseFor is ParsePlan for a plan that will run on the engine with a name, unless that is "". Its faults may name the services of
// that engine, so the caller validates it again after SetEngine.
func ParseFor(text, engine string) (Plan, error) {
	p := beforeParsing()
	lines, err := splitLines(text)
	if err != nil {
		return p, err
	}
	var keys, drawn []string
	isOld := false
	schedule, err := climate.ReadLines(lines, PlanVersion, func(line string, words []string) (err error) {
		key, rest := words[0], words[1:]
		keys, isOld = xslices.AppendNew(keys, key), isOld || IsFirstVersion(words)
		switch text := strings.TrimPrefix(strings.TrimSpace(line), key); key {
		case "drawn":
			drawn = append(drawn, rest...)
		case "acl", "quota":
			return p.parseAccess(key, strings.TrimSpace(text))
		case "do":
			err = p.parseAction(text)
		default:
			err = p.parseLine(key, rest)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
		return nil
	})
	if err != nil {
		return p, err
	}
	if p.Faults, err = faults.Parse(schedule); err != nil {
		return p, err
	}
	p.parseDrawn(drawn)
	p.fillTiming(keys)
	p.fillTopicDefaults()
	if isOld {
		p.migrate()
	}
	checked := p
	if checked.Engine = (&Engine{Name: engine}); engine == "" || !checked.mayHaveServices() {
		checked = p
	}
	if err := checked.Validate(); err != nil {
		return p, err
	}
	return p, p.CheckWorkload()
}

// joined appends to each line that ends with a backslash the lines that continue it. These become
// empty, so that all lines keep their numbers.
func joined(lines []string) []string {
	for i := 0; i < len(lines); i++ {
		first := i
		var parts []string
		for {
			start, more := strings.CutSuffix(strings.TrimRight(lines[i], " \t"), "\\")
			if !more || i+1 == len(lines) || i == first && strings.HasPrefix(strings.TrimSpace(start), "#") {
				break
			}
			parts, lines[i] = append(parts, start), ""
			i++
		}
		if i > first {
			lines[first], lines[i] = strings.Join(append(parts, lines[i]), " "), ""
		}
	}
	return lines
}

// parseLine parses one line before the faults. Long because it is a flat switch.
func (p *Plan) parseLine(key string, rest []string) (err error) {
	switch key {
	case "net":
		return climate.ParseFields(rest, p.Net.Fields())
	case "disk":
		return climate.ParseFields(rest, p.Disk.Fields())
	case "start":
		return climate.ParseFields(rest, p.Start.fields())
	case "engine":
		if p.Engine = (&Engine{Name: strings.Join(rest, " ")}); len(rest) == 0 {
			return fmt.Errorf("it needs a name, as in: engine kafka:4.4.0")
		}
		return nil
	case "minority":
		return p.parseMinority(rest)
	case "node":
		return p.parseNode(rest)
	case "update":
		return p.parseUpdate(rest)
	case "topic":
		return p.parseTopic(rest)
	case "user":
		return p.parseUser(rest)
	case "client":
		return p.parseClient(rest)
	}
	if len(rest) > 1 && strings.HasPrefix(rest[1], "#") {
		rest = rest[:1]
	}
	if len(rest) != 1 {
		return fmt.Errorf("one value expected, not %d", len(rest))
	}
	return p.parseValue(key, rest[0])
}

// parseValue parses a line with a single value.
func (p *Plan) parseValue(key, v string) (err error) {
	switch key {
	case "plan":
		if v != strconv.Itoa(PlanVersion) && v != firstVersion {
			return fmt.Errorf("this build reads plans of versions %s and %d, not %s", firstVersion, PlanVersion, v)
		}
	case "seed":
		p.Seed, err = ParseSeed(v)
	case "scenario":
		p.Scenario = v
	case "fs":
		p.FileSystem, err = ParseFileSystem(v)
	case "mode":
		p.Mode, err = ParseMode(v)
	case "for":
		p.For, err = clock.Parse(v)
	case "brokers":
		err = climate.Set(&p.Brokers, v)
	case "buggify":
		err = climate.Set(&p.Buggify, v)
	case "kafka":
		p.Kafka, err = v, checkRelease(v)
	case "kraft":
		p.KRaft, err = parseLevel(key, v, 1)
	case "txn":
		p.Txn, err = parseLevel(key, v, 2)
	case "elr":
		err = climate.Set(&p.ELR, v)
	case "linger":
		err = climate.Set(&p.Linger, v)
	case "inspect":
		err = climate.Set(&p.Inspect, v)
	case "rest":
		err = climate.Set(&p.Rest, v)
	case "mutant":
		p.Mutant = v
	case "set":
		k, val, ok := strings.Cut(v, "=")
		if !ok {
			return fmt.Errorf("%q is not of the form key=value", v)
		}
		p.Set(k, val)
	case "name":
		err = p.parseName(v)
	default:
		return fmt.Errorf("unknown key; known are plan, seed, scenario, engine, fs, mode, for, brokers, buggify, kafka, kraft, txn, elr, linger, inspect, rest, minority, mutant, start, net, disk, node, set, update, topic, drawn, name, user, acl, quota, client, do, faults")
	}
	return err
}

// parseLevel parses the level of a feature.
func parseLevel(key, v string, most int) (level int, err error) {
	err = climate.Set(&level, v)
	if err == nil && (level < 0 || level > most) {
		err = fmt.Errorf("%s %d: must be 0 to %d", key, level, most)
	}
	return level, err
}

// line returns the line of the topic in a plan, without its key.
func (t *Topic) line() string {
	words := fmt.Sprintf("%s partitions=%d replicas=%d", t.Name, t.Partitions, t.Replicas)
	if t.Assignment != nil {
		words += " assignment=" + t.Assignment.String()
	}
	for _, c := range t.Configs {
		words += " " + c.Key + "=" + c.Value
	}
	return words + printSpan(t.From, t.Until)
}

func (p *Plan) parseTopic(words []string) error {
	if len(words) == 0 {
		return fmt.Errorf("it needs a name, as in: topic t partitions=3 replicas=3")
	}
	t := Topic{Name: words[0], Partitions: omitted, Replicas: omitted}
	for _, w := range words[1:] {
		k, v, ok := strings.Cut(w, "=")
		if !ok {
			return fmt.Errorf("%q is not of the form key=value", w)
		}
		var err error
		switch k {
		case "partitions":
			err = climate.Set(&t.Partitions, v)
		case "replicas":
			err = climate.Set(&t.Replicas, v)
		case "assignment":
			t.Assignment, err = parseAssignment(v)
		case "from":
			err = setInstant(v, &t.From)
		case "until":
			err = setInstant(v, &t.Until)
		default:
			t.Configs = SetConfig(t.Configs, k, v)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", k, err)
		}
	}
	p.Topics = append(p.Topics, t)
	return nil
}

func (p *Plan) parseClient(words []string) (err error) {
	if len(words) < 2 {
		return fmt.Errorf("it needs a name and a role, as in: client c1 producer acks=-1 rate=20")
	}
	c := Client{Name: words[0]}
	if i := slices.IndexFunc(words, func(w string) bool { return strings.HasPrefix(w, "user=") }); i > 1 && !slices.Contains(words[2:i], thenWord) {
		if c.User, err = decodeName(strings.TrimPrefix(words[i], "user=")); err != nil {
			return err
		}
		words = slices.Delete(words, i, i+1)
	}
	if i := slices.Index(words[1:], thenWord) + 1; i > 1 {
		if c.Then, words = strings.Join(words[i+1:], " "), words[:i]; c.Then == "" {
			return fmt.Errorf("%s needs settings, as in: client c1 worker %[1]s protocol=consumer", thenWord)
		}
	}
	if c.Config, err = workload.Parse(strings.Join(words[1:], " ")); err != nil {
		return err
	}
	p.Clients = append(p.Clients, c)
	return nil
}

// line returns the line of the client in a plan, without its key.
func (c *Client) line() string {
	line := c.Name + " " + c.Config.String()
	if c.User != "" {
		line += " user=" + encodeName(c.User)
	}
	if c.Then != "" {
		line += " " + thenWord + " " + c.Then
	}
	return line
}

// ParseMode parses a mode.
func ParseMode(s string) (Mode, error) {
	switch m := Mode(s); m {
	case Budget, Lossless, Unbounded:
		return m, nil
	}
	return "", fmt.Errorf("mode %q is none of %s, %s, %s", s, Budget, Lossless, Unbounded)
}
