// Package clientscripts has sequences of calls that must have the same results on Java's clients and on the simulated ones.
// scripts.txt lists them and explains their syntax, and Random generates more.
//
// Not here: the Java program that runs the scripts, and the tests (tests/e2e/gotest, tests/platforms/kafka/gotests).
package clientscripts

import (
	"cmp"
	_ "embed"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"trial/client"
)

//go:embed scripts.txt
var stored string

// Script is a script with a group protocol.
type Script struct {
	Name     string
	Protocol client.Protocol
	Calls    []string
	// Java and Trial are the expected results of the calls. They differ only where the manual says so.
	Java, Trial []string
}

// Each has a subtest for each script, with both group protocols if it has a consumer. CLIENT_SCRIPTS names a file to
// play in place of scripts.txt.
func Each(t *testing.T, run func(*testing.T, Script)) {
	text := stored
	if file := os.Getenv("CLIENT_SCRIPTS"); file != "" {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text = string(data)
	}
	for line := range strings.Lines(strings.ReplaceAll(text, "\n\t", " ")) {
		name, steps, found := strings.Cut(line, ": ")
		if !found || strings.HasPrefix(line, "#") {
			continue
		}
		for _, protocol := range []client.Protocol{client.ClassicProtocol, client.ConsumerProtocol} {
			if s, plays := parse(name, steps, protocol); plays {
				t.Run(s.Name, func(t *testing.T) { run(t, s) })
			}
		}
	}
}

// parse reads a script for a protocol, and reports whether it is played with that protocol.
func parse(name, steps string, protocol client.Protocol) (s Script, plays bool) {
	s = Script{Name: name, Protocol: protocol}
	for step := range strings.SplitSeq(steps, ";") {
		call, result, _ := strings.Cut(strings.TrimSpace(step), " = ")
		byProtocol := strings.Split(result, " | ")
		java, trial, _ := strings.Cut(byProtocol[min(int(protocol), len(byProtocol)-1)], " != ")
		s.Calls, s.Java, s.Trial = append(s.Calls, call), append(s.Java, cmp.Or(java, "ok")), append(s.Trial, cmp.Or(trial, java, "ok"))
	}
	if _, only, found := strings.Cut(name, "@"); found {
		return s, only == protocol.String()
	}
	if !slices.ContainsFunc(s.Calls, func(call string) bool {
		return strings.HasPrefix(call, "consumer") || strings.HasPrefix(call, "standalone")
	}) {
		return s, protocol == client.ClassicProtocol
	}
	s.Name += "@" + protocol.String()
	return s, true
}

// Transcript returns the script with the given results, as a line for a file of scripts.
func (s Script) Transcript(results []string) string {
	steps := slices.Clone(s.Calls)
	for i, result := range results {
		if result != "ok" {
			steps[i] += " = " + result
		}
	}
	return s.Name + ": " + strings.Join(steps, "; ")
}

// Compare fails the test at the first result that differs.
func (s Script) Compare(t *testing.T, got, want []string) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("got %d results, want %d: %q", len(got), len(want), got)
	}
	for i := range want {
		if !same(got[i], want[i]) {
			t.Fatalf("step %d, %s: got %s, want %s\n%s", i+1, s.Calls[i], got[i], want[i], s.Transcript(got))
		}
	}
}

// tolerance covers the latencies and the random back-offs in a measured time.
const tolerance = 1500 * time.Millisecond

func same(a, b string) bool {
	x, errA := time.ParseDuration(a)
	y, errB := time.ParseDuration(b)
	if errA == nil && errB == nil && a != "0" && b != "0" {
		return (x - y).Abs() <= tolerance
	}
	return a == b
}

// runs abbreviates repeated values, as in "104x6 76".
func runs[T comparable](values []T) string {
	var words []string
	for len(values) > 0 {
		n := 1
		for n < len(values) && values[n] == values[0] {
			n++
		}
		word := fmt.Sprint(values[0])
		if n > 1 {
			word += fmt.Sprint("x", n)
		}
		words, values = append(words, word), values[n:]
	}
	return list(words)
}

func list(words []string) string { return cmp.Or(strings.Join(words, " "), "none") }

// call is a step, such as "send 10 500 topic=wide": a verb, numbers, and settings.
type call struct {
	verb, text string
	numbers    []float64
	settings   [][2]string
}

func parseCall(step string) (c call) {
	c.verb, c.text, _ = strings.Cut(step, " ")
	for word := range strings.FieldsSeq(c.text) {
		var n float64
		if key, value, found := strings.Cut(word, "="); found {
			c.settings = append(c.settings, [2]string{key, value})
		} else if _, err := fmt.Sscan(word, &n); err == nil {
			c.numbers = append(c.numbers, n)
		}
	}
	return c
}

func (c call) number(i, otherwise int) int {
	if i < len(c.numbers) {
		return int(c.numbers[i])
	}
	return otherwise
}

func (c call) seconds() time.Duration { return time.Duration(c.numbers[0] * float64(time.Second)) }

func (c call) partition() client.TopicPartition {
	n, _ := strconv.Atoi(c.setting("partition", "0"))
	return client.TopicPartition{Topic: c.setting("topic", "orders"), Partition: int32(n)}
}

func (c call) setting(key, otherwise string) string {
	for _, s := range c.settings {
		if s[0] == key {
			return s[1]
		}
	}
	return otherwise
}
