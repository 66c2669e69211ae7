package spec

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/file/textfile"
	"trial/sim/service/formats"
	"trial/sim/service/promise"
)

// Load is a stream of records for a topic, of HTTP requests for a service, of sequences of steps, or of executions of a command.
type Load struct {
	Place
	Topic   string
	Service string
	Request string // such as "POST /orders"

	Key, Value string // templates
	Headers    map[string]string
	File       string // JSON Lines
	Keys       int    // the number of different keys; 0: each record has its own
	Rate       float64
	Aborts     bool // the real producers of the topic use transactions, and abort some

	SQL, Database string // for the database of Service
	Steps         []*Load
	Step

	// Loads with the same Entity have the same placeholders. This one sends its part After that of the first.
	Entity string
	After  time.Duration

	KeyFormat, ValueFormat Format

	// Command is the user's own program, with its further variables and its working directory.
	Command, Env []string
	Dir          string
	Acked        string // a regular expression for the lines with which it reports ids
	Repeat       Repetition
	Concurrency  int
	Timeout      time.Duration
	commandImage

	taken     []string // the placeholders that earlier steps have added
	OwnRate   bool     // the user has chosen the rate
	Templates []Template
	Finite    bool     // the file has no placeholders, so each line is sent once
	OwnKeys   bool     // each record has another key
	remarks   []string // about lines of the file that a user may have meant otherwise
}

// Repetition says whether a command runs more than once in a life. With the zero value Trial finds that out.
type Repetition int

// The repetitions that a user can choose.
const (
	Always Repetition = iota + 1
	Never
)

// Template is a record with placeholders.
type Template struct {
	Key, Value Part
	Headers    []Header
}

// Part is a key, a value or the value of a header.
type Part struct {
	Text   string
	Null   bool
	binary bool // it has no placeholders, whatever its bytes are
}

// Header is a header of a record or of a request.
type Header struct {
	Name  string
	Value Part
}

// TextPart returns a part with placeholders.
func TextPart(text string) Part { return Part{Text: text} }

func (p Part) fill(values func(string) (string, bool)) Part {
	if !p.binary {
		p.Text = Fill(p.Text, values)
	}
	return p
}

// Bytes returns nil only for a part that is null.
func (p Part) Bytes() []byte {
	if p.Null {
		return nil
	}
	return append([]byte{}, p.Text...)
}

// The defaults and the limits of loads.
const (
	DefaultRate, mostRate = 10, 1000
	defaultKey            = "{{key}}"
	defaultValue          = `{"id":"{{id}}","key":"{{key}}","n":{{n}},"amount":{{random}}}`
	// orderedKeys is the number of keys if an order is promised.
	orderedKeys = 8
	largestFile = 64 << 20
)

var (
	loadPlaceholders = []string{"id", "key", "n", "uuid", "random", "time", "ms"}
	// GeneratedID matches {{id}}.
	GeneratedID = regexp.MustCompile(`\brec-\d+\b`)
	requestLine = regexp.MustCompile(`^[A-Z]+ /\S*$`)
)

func (s *Spec) completeLoads() error {
	if len(s.Loads) == 0 && s.isOfFile() && !s.Promised(Linearizable) { // the flags of a command always give a load
		return input.Errorf("there is no workload; give --in orders or --load-command ./smoke-test.sh, or add one to the file, as in: load: [{topic: orders}]")
	}
	for _, l := range s.Loads {
		l.makeStep()
		if err := s.completeEntity(l); err != nil {
			return err
		}
		l.OwnRate, l.Rate = l.Rate != 0, cmp.Or(l.Rate, l.defaultRate())
		if !(l.Rate >= 0.1 && l.Rate <= mostRate) {
			return l.Errorf("the rate must be from 0.1 to %d per second", mostRate)
		}
		if l.Keys == 0 && l.Key == "" && l.File == "" && s.Promised(promise.InOrderByKey) && s.Leader(l) == nil {
			l.Keys = orderedKeys
		}
		if err := cmp.Or(s.completeSteps(l), s.completeContent(l)); err != nil {
			return err
		}
		for _, remark := range l.remarks {
			s.Notes = xslices.AppendNew(s.Notes, remark)
		}
	}
	return nil
}

func (l *Load) defaultRate() float64 {
	switch {
	case l.IsCommand():
		return defaultCommandRate
	case slices.ContainsFunc(l.Steps, func(step *Load) bool { return step.SQL != "" }):
		return defaultSQLRate
	}
	return DefaultRate
}

// completeContent completes what a load or a step sends.
func (s *Spec) completeContent(l *Load) (err error) {
	l.Request = Placeholder.ReplaceAllString(l.Request, "{{$1}}")
	switch kinds := []bool{l.Topic != "", l.Request != "", l.SQL != "", l.Steps != nil, l.IsCommand()}; {
	case xslices.Count(kinds, func(b bool) bool { return b }) != 1:
		return l.Errorf("a workload needs either topic: or request:, or else sql:, steps: or command:")
	case l.Request != "" && !requestLine.MatchString(l.Request):
		return l.Errorf("%q is not a request; write a method and a path, as in POST /orders", l.Request)
	case l.Aborts && l.Topic == "":
		return l.Errorf("aborts: requires topic:")
	case l.File != "" && l.Value != "":
		return l.Errorf("a workload takes either value: or file:, not both")
	case l.Topic+l.Request == "" && (l.File+l.Value != "" || l.Headers != nil):
		return l.Errorf("value:, body:, headers: and file: require topic: or request:")
	case l.IsCommand():
		err = s.completeCommand(l)
	case l.Dir+l.Acked != "" || l.Env != nil || l.Repeat != 0 || l.Concurrency != 0 || l.Timeout != 0 && l.Until == nil:
		return l.Errorf("working_dir:, environment:, acked:, repeat: and concurrency: require command:, and timeout: requires command: or until:")
	case l.SQL != "":
		err = s.completeSQL(l)
	case l.Request != "":
		err = s.completeRequest(l)
	}
	err = cmp.Or(err, s.readFormats(l), s.readTemplates(l))
	if err != nil || l.taken != nil { // only a run has the values of responses
		return err
	}
	return l.checkEncoding()
}

func (s *Spec) completeRequest(l *Load) error {
	if l.Service == "" {
		l.Service = s.Services[len(s.Services)-1].Name
	}
	if err := s.needService(l.Place, l.Service); err != nil {
		return err
	} else if s.Service(l.Service).Port == 0 {
		return l.Errorf("service %s has no port for requests; add one, as in port: 8080", l.Service)
	}
	return l.checkPlaceholders(l.Request)
}

func (s *Spec) readTemplates(l *Load) error {
	if err := l.checkPlaceholders(append(slices.Collect(maps.Values(l.Headers)), l.Key, l.Value)...); err != nil {
		return err
	}
	like := Template{Key: TextPart(cmp.Or(l.Key, defaultKey)), Value: TextPart(cmp.Or(l.Value, defaultValue))}
	if l.KeyFormat.File != "" { // without a template, the schema generates it
		like.Key.Text = l.Key
	}
	if l.ValueFormat.File != "" {
		like.Value.Text = l.Value
	}
	for _, name := range slices.Sorted(maps.Keys(l.Headers)) {
		like.Headers = append(like.Headers, Header{name, TextPart(l.Headers[name])})
	}
	l.Templates = []Template{like}
	if l.File != "" {
		text, err := s.readFile(l.Place, l.File)
		if err == nil {
			err = l.parse(text, like)
		}
		if err != nil {
			return err
		}
	}
	sample, keys := max(len(l.Templates), l.Keys+1, 2), map[string]bool{}
	if !l.Finite {
		sample *= 2
	}
	sample = min(sample, l.Size())
	for i := range sample {
		keys[l.Record(i, i+1, time.Time{}).Key.Text] = true
	}
	l.OwnKeys = l.IsCommand() || l.Steps != nil || len(keys) == sample && !keys[""]
	return nil
}

// mostRemarks limits the notes about the lines of a file.
const mostRemarks = 3

// parse takes the templates from the text of a file.
func (l *Load) parse(text string, like Template) error {
	l.Templates, l.Finite, l.remarks = nil, true, nil
	var said []string
	remark := func(at Place, text string) {
		if text != "" && len(said) < mostRemarks && !slices.Contains(said, text) {
			said, l.remarks = append(said, text), append(l.remarks, fmt.Sprintf("%s: %s", at, text))
		}
	}
	for n, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		at := Place(fmt.Sprint(l.File, ":", n+1))
		t, how, err := ParseLine(line, like)
		if err != nil {
			return at.Errorf("%v", err)
		}
		remark(at, how)
		l.Finite = l.Finite && !slices.ContainsFunc(Placeholder.FindAllString(line, -1), isLoadPlaceholder)
		for _, p := range l.unfilled(line) {
			remark(at, fmt.Sprintf("%s is sent as it is, because the placeholders are %s", p, l.placeholderList()))
		}
		l.Templates = append(l.Templates, t)
	}
	if len(l.Templates) == 0 {
		return l.Errorf("%s has no records; write one JSON value per line", l.File)
	} else if len(l.Templates) == 1 && strings.HasPrefix(strings.TrimSpace(text), "[") {
		remark(Place(l.File+":1"), "the list is sent as the value of one record. For a record from each element, convert the file with jq -c '.[]'")
	}
	return nil
}

// HasDefaultValues reports whether the load sends records or requests whose values the user has not described.
func (l *Load) HasDefaultValues() bool {
	return l.Topic+l.Request != "" && l.Value+l.File+l.ValueFormat.File == ""
}

// HasKey reports whether a service can tell the keys of a load's units, or the user has given them keys without {{key}}.
func (l *Load) HasKey() bool {
	keys, sent := []string{}, slices.Concat([]string{l.Request, l.SQL}, l.Command, l.Env)
	for _, t := range l.Templates {
		keys = append(keys, t.Key.Text)
		if l.Value+l.File != "" || l.Request != "" && !l.Reads() { // otherwise the default value is not sent
			sent = append(sent, t.Value.Text)
		}
		for _, h := range t.Headers {
			sent = append(sent, h.Value.Text)
		}
	}
	return l.Topic != "" || !slices.ContainsFunc(keys, usesKey) || slices.ContainsFunc(sent, usesKey) || slices.ContainsFunc(l.Steps, (*Load).HasKey)
}

func usesKey(template string) bool {
	return strings.Contains(Placeholder.ReplaceAllString(template, "{{$1}}"), defaultKey)
}

// Source returns the name by which promises know the records of the load.
func (l *Load) Source() string { return cmp.Or(l.Topic, Requests) }

// Lines returns the number of records in the file of the load, or 0.
func (l *Load) Lines() int {
	if l.File == "" {
		return 0
	}
	return len(l.Templates)
}

// Size returns how many records the load has.
func (l *Load) Size() int {
	if l.Finite {
		return len(l.Templates)
	}
	return 1 << 30
}

func (s *Spec) readFile(at Place, name string) (string, error) {
	text, err := textfile.ReadText(s.path(name), "this file", largestFile)
	if err != nil {
		return "", at.Errorf("%v", err)
	}
	return text, nil
}

// Record returns the i-th record of the load, which is the n-th of the run.
func (l *Load) Record(i, n int, now time.Time) Template { return l.RecordWith(i, l.Values(i, n, now)) }

// RecordWith returns the i-th record of the load with some values for its placeholders.
func (l *Load) RecordWith(i int, values func(string) (string, bool)) Template {
	t := l.Templates[i%len(l.Templates)]
	r := Template{Key: t.Key.fill(values), Value: t.Value.fill(values)}
	for _, h := range t.Headers {
		r.Headers = append(r.Headers, Header{h.Name, h.Value.fill(values)})
	}
	return r
}

// sample returns the values of the i-th record of the load, which is the n-th of the run.
func (l *Load) sample(i, n int, now time.Time) formats.Sample {
	sum, id := sha256.Sum256(fmt.Append(nil, n)), fmt.Sprint("rec-", n)
	sum[6], sum[8] = sum[6]&0x0f|0x40, sum[8]&0x3f|0x80 // version 4
	x := formats.Sample{ID: id, Key: id, N: n, Random: 1 + (int(sum[30])<<8|int(sum[31]))%1000, Time: now,
		UUID: fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])}
	if l.Keys > 0 {
		x.Key = fmt.Sprint("key-", 1+i%l.Keys)
	}
	return x
}

// Values returns the placeholders of the i-th record of the load, which is the n-th of the run.
func (l *Load) Values(i, n int, now time.Time) func(string) (string, bool) {
	x := l.sample(i, n, now)
	values := map[string]string{
		"id": x.ID, "key": x.Key, "n": strconv.Itoa(n), "random": strconv.Itoa(x.Random), "uuid": x.UUID,
		"time": now.UTC().Format("2006-01-02T15:04:05.000Z"), "ms": strconv.FormatInt(now.UnixMilli(), 10),
	}
	return func(name string) (string, bool) {
		if value, ok := values[name]; ok {
			return value, true
		}
		return sizedValue(name, n)
	}
}

// Gap returns the time between two records.
func (l *Load) Gap() time.Duration { return time.Duration(float64(time.Second) / l.Rate) }

// HasTimes reports whether the records of a load have the time of their sending.
func (l *Load) HasTimes() bool {
	if l.generatesTimes() || slices.ContainsFunc(l.Steps, (*Load).HasTimes) {
		return true
	}
	return slices.ContainsFunc(l.Templates, func(t Template) bool {
		found := Placeholder.FindAllStringSubmatch(t.Key.Text+t.Value.Text, -1)
		return slices.ContainsFunc(found, func(m []string) bool { return m[1] == "time" || m[1] == "ms" })
	})
}
