package try

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/internal/textfile"
	"trial/sim/promise"
)

// Load is a stream of records for a topic, or of HTTP requests for a service.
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

	templates []template
	finite    bool // the file has no placeholders, so each line is sent once
	ownKeys   bool // each record has another key
}

// template is a record with placeholders.
type template struct {
	key, value string
	headers    map[string]string
}

const (
	defaultRate, mostRate = 10, 1000
	defaultKey            = "{{key}}"
	defaultValue          = `{"id":"{{id}}","key":"{{key}}","n":{{n}},"amount":{{random}}}`
	// orderedKeys is the number of keys if an order is promised.
	orderedKeys = 8
	largestFile = 64 << 20
)

var (
	loadPlaceholders = []string{"id", "key", "n", "uuid", "random", "time", "ms"}
	// generatedID matches {{id}}.
	generatedID = regexp.MustCompile(`\brec-\d+\b`)
	requestLine = regexp.MustCompile(`^[A-Z]+ /\S*$`)
)

func (s *Spec) completeLoads() error {
	for _, l := range s.Loads {
		l.Rate = cmp.Or(l.Rate, defaultRate)
		if l.Keys == 0 && l.Key == "" && l.File == "" && s.promises(promise.InOrderByKey) {
			l.Keys = orderedKeys
		}
		l.Request = placeholder.ReplaceAllString(l.Request, "{{$1}}")
		switch {
		case (l.Topic == "") == (l.Request == ""):
			return l.errorf("a load needs either topic: or request:")
		case !(l.Rate >= 0.1 && l.Rate <= mostRate):
			return l.errorf("the rate must be from 0.1 to %d in a second", mostRate)
		case l.Request != "" && !requestLine.MatchString(l.Request):
			return l.errorf("%q is no request; write a method and a path, as in POST /orders", l.Request)
		case l.File != "" && l.Value != "":
			return l.errorf("a load has either a value or a file")
		}
		if err := cmp.Or(s.completeRequest(l), s.readTemplates(l)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Spec) completeRequest(l *Load) error {
	if l.Request == "" {
		return nil
	}
	if l.Service == "" {
		l.Service = s.Services[len(s.Services)-1].Name
	}
	if err := s.needService(l.Place, l.Service); err != nil {
		return err
	} else if s.service(l.Service).Port == 0 {
		return l.errorf("service %s has no port for requests; add one, as in port: 8080", l.Service)
	}
	return unknownPlaceholder(l.Place, loadPlaceholders, l.Request)
}

func (s *Spec) readTemplates(l *Load) error {
	l.templates = []template{{cmp.Or(l.Key, defaultKey), cmp.Or(l.Value, defaultValue), l.Headers}}
	if err := unknownPlaceholder(l.Place, loadPlaceholders, append(slices.Collect(maps.Values(l.Headers)), l.Key, l.Value)...); err != nil {
		return err
	}
	if l.File != "" {
		text, err := s.readFile(l.Place, l.File)
		if err != nil {
			return err
		}
		like := l.templates[0]
		l.templates, l.finite = nil, !placeholder.MatchString(text)
		for n, line := range strings.Split(text, "\n") {
			if line = strings.TrimSpace(line); line == "" {
				continue
			}
			t, err := parseLine(line, like)
			if err != nil {
				return Place(fmt.Sprint(l.File, ":", n+1)).errorf("%v", err)
			}
			l.templates = append(l.templates, t)
		}
		if len(l.templates) == 0 {
			return l.errorf("%s has no records; write one JSON value in each line", l.File)
		}
	}
	sample, keys := max(len(l.templates), l.Keys+1, 2), map[string]bool{}
	if !l.finite {
		sample *= 2
	}
	sample = min(sample, l.size())
	for i := range sample {
		keys[l.record(i, i+1, time.Time{}).key] = true
	}
	l.ownKeys = len(keys) == sample && !keys[""]
	return nil
}

// size returns how many records the load has.
func (l *Load) size() int {
	if l.finite {
		return len(l.templates)
	}
	return 1 << 30
}

func (s *Spec) readFile(at Place, name string) (string, error) {
	f, err := os.Open(s.path(name))
	if err != nil {
		return "", at.errorf("%v", err)
	}
	defer f.Close()
	data, err := textfile.ReadAll(f, name, largestFile)
	if err != nil {
		return "", at.errorf("%v", err)
	}
	return textfile.Text(string(data)), nil
}

// parseLine parses a line of a file: a value, or an object with the key, the value and the headers.
func parseLine(line string, like template) (template, error) {
	if !json.Valid([]byte(placeholder.ReplaceAllString(line, "0"))) {
		return like, fmt.Errorf("the line is no JSON; write one value in each line, or {\"key\": ..., \"value\": ..., \"headers\": {...}}")
	}
	// A placeholder for a number has no quotes, so it stands as a rare number while the line is parsed.
	var names []string
	mark := func(i int) string { return strconv.FormatInt(7_301_942_856_000+int64(i), 10) }
	marked := placeholder.ReplaceAllStringFunc(line, func(p string) string { names = append(names, p); return mark(len(names) - 1) })
	restore := func(raw json.RawMessage) (text string) {
		if json.Unmarshal(raw, &text) != nil {
			text = string(raw)
		}
		for i, name := range names {
			text = strings.ReplaceAll(text, mark(i), name)
		}
		return text
	}
	var whole struct {
		Key, Value                          json.RawMessage
		Base64                              *string `json:"value_base64"`
		Headers                             map[string]json.RawMessage
		Topic, Partition, Offset, Timestamp any // tools print them, too
	}
	in := json.NewDecoder(bytes.NewReader([]byte(marked)))
	if in.DisallowUnknownFields(); in.Decode(&whole) != nil || whole.Value == nil && whole.Base64 == nil {
		like.value = line
		return like, nil
	}
	if like.value = restore(whole.Value); whole.Key != nil {
		like.key = restore(whole.Key)
	}
	like.headers = maps.Clone(like.headers)
	for name, raw := range whole.Headers {
		if like.headers == nil {
			like.headers = map[string]string{}
		}
		like.headers[name] = restore(raw)
	}
	if whole.Base64 == nil {
		return like, nil
	}
	value, err := base64.StdEncoding.DecodeString(*whole.Base64)
	like.value = string(value)
	return like, err
}

// record returns the i-th record of the load, which is the n-th of the run.
func (l *Load) record(i, n int, now time.Time) template {
	t, values := l.templates[i%len(l.templates)], l.values(i, n, now)
	r := template{fill(t.key, values), fill(t.value, values), map[string]string{}}
	for name, value := range t.headers {
		r.headers[name] = fill(value, values)
	}
	return r
}

func (l *Load) values(i, n int, now time.Time) func(string) (string, bool) {
	sum, id := sha256.Sum256(fmt.Append(nil, n)), fmt.Sprint("rec-", n)
	sum[6], sum[8] = sum[6]&0x0f|0x40, sum[8]&0x3f|0x80 // version 4
	values := map[string]string{
		"id": id, "key": id, "n": strconv.Itoa(n), "random": strconv.Itoa(1 + (int(sum[30])<<8|int(sum[31]))%1000),
		"uuid": fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16]),
		"time": now.UTC().Format("2006-01-02T15:04:05.000Z"), "ms": strconv.FormatInt(now.UnixMilli(), 10),
	}
	if l.Keys > 0 {
		values["key"] = fmt.Sprint("key-", 1+i%l.Keys)
	}
	return func(name string) (string, bool) { value, ok := values[name]; return value, ok }
}

// defaultID returns the id of a record for a promise without "by".
func (s *Spec) defaultID(from string) Selector {
	for _, l := range s.Loads {
		if from == cmp.Or(l.Topic, Requests) && !l.ownKeys {
			return Selector{"{{id}} or value", func(r promise.Record) string { return cmp.Or(generatedID.FindString(r.Value), r.Value) }}
		}
	}
	return Selector{"key", func(r promise.Record) string { return cmp.Or(r.Key, generatedID.FindString(r.Value), r.Value) }}
}
