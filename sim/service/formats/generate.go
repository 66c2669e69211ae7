package formats

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Sample has the values from which the fields of one record are generated.
type Sample struct {
	ID, Key, UUID string
	N, Random     int
	Time          time.Time
}

// absent is a value that a template does not have.
type absent struct{}

func isAbsent(value any) bool {
	_, is := value.(absent)
	return is
}

// member returns a field of an object, or absent{}.
func member(object map[string]any, name string) any {
	if value, has := object[name]; has {
		return value
	}
	return absent{}
}

// generator chooses values by the names of fields.
type generator struct {
	Sample
	all     bool // there is no template, so it also fills fields that are optional
	strings int
	values  int
	bytes   int   // of generated strings and fixed values
	checks  int   // see affords
	open    []any // the schemas whose values it is generating below fullDepth
	last    any   // the value that was encoded last, with what was generated for it
}

// Recursive types end, because lists and optional fields stay empty below fullDepth. The other limits are for those that cannot.
const fullDepth, mostDepth, mostValues, mostBytes = 4, 100, 1_000_000, 16 << 20

var (
	errEndless  = errors.New("the record is nested too deeply, or its schema recurses forever; a type that contains itself needs an alternative, such as null")
	errTooLarge = errors.New("a record would have more than a million values or 16 MiB")
)

// grow counts a part of the record.
func (g *generator) grow(values, bytes int) error {
	g.values, g.bytes = g.values+min(values, mostValues+1), g.bytes+min(bytes, mostBytes+1)
	if g.isFull() {
		return errTooLarge
	}
	return nil
}

func (g *generator) isFull() bool { return g.values > mostValues || g.bytes > mostBytes }

// enter counts a value of a schema. Unless it fails, leave must follow. Below fullDepth each value of a schema is generated in
// the same way, so one that contains another one has no end.
func (g *generator) enter(schema, value any, depth int) error {
	if !isAbsent(value) || depth < fullDepth {
		schema = nil
	}
	err := g.grow(1, 0)
	switch {
	case err != nil:
		return err
	case depth > mostDepth || schema != nil && slices.Contains(g.open, schema):
		return errEndless
	}
	g.open = append(g.open, schema)
	return nil
}

func (g *generator) leave() { g.open = g.open[:len(g.open)-1] }

var (
	idName   = regexp.MustCompile(`(^|_)id$|Id$|ID$`)
	timeName = regexp.MustCompile(`(?i:time|timestamp|^ts|_at)$|At$`)
)

// text gives the first string the id, by which promises find the record.
func (g *generator) text(name string) string {
	switch lower := strings.ToLower(name); {
	case strings.Contains(lower, "uuid"):
		return g.UUID
	case strings.Contains(lower, "email"):
		return g.Key + "@example.com"
	case timeName.MatchString(name):
		return g.timestamp()
	}
	g.strings++
	if g.strings == 1 || name == "id" {
		return g.ID
	}
	return g.Key
}

func (g *generator) timestamp() string { return g.Time.UTC().Format("2006-01-02T15:04:05.000Z") }

func (g *generator) number(name string, wide bool) int64 {
	switch {
	case idName.MatchString(name):
		return int64(g.N)
	case wide && timeName.MatchString(name):
		return g.Time.UnixMilli()
	}
	return int64(g.Random)
}

// choice returns a number below n.
func (g *generator) choice(n int) int { return g.Random % n }
