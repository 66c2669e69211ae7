package result

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"time"

	"trial/sim/service/compare"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/checker"
)

// judgeLine is a line that the command of the promise judge gets.
type judgeLine struct {
	Kind         string `json:"kind"` // input, record, call or row
	In           string `json:"in"`
	Key          string `json:"key"`
	Value        any    `json:"value"`
	Acknowledged *bool  `json:"acknowledged,omitempty"` // of an input
}

func (c *Reader) judgeLines() *bytes.Buffer {
	var b bytes.Buffer
	out := json.NewEncoder(&b)
	write := func(kind, in string, acknowledged *bool, records ...promise.Record) {
		for _, x := range records {
			_ = out.Encode(judgeLine{kind, in, x.Key, compare.Parse(x.Value), acknowledged}) // a buffer does not fail
		}
	}
	for _, from := range slices.Sorted(maps.Keys(c.traffic.Tried)) {
		write("input", from, new(true), c.traffic.Acked[from]...)
		write("input", from, new(false), c.traffic.Unacknowledged(from)...)
	}
	tables := c.tablesNow()
	for _, topic := range c.effects.Outputs.Topics {
		write("record", topic, nil, c.effects.Outputs.Records[topic]...)
	}
	write("call", spec.EndpointNode, nil, c.effects.Outputs.Calls...)
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		write("row", name, nil, tables[name]...)
	}
	return &b
}

// longestJudgement is real time.
const longestJudgement = time.Minute

// askJudge runs the user's command outside the simulation. It objects with status 1 and a reason. A crash of Python has that status,
// too, but prints nothing to the standard output.
func (c *Reader) askJudge(p *spec.Promise) (*checker.Objection, error) {
	lines := c.judgeLines()
	ctx, cancel := context.WithTimeout(c.w.Ctx, longestJudgement)
	defer cancel()
	var reason, errs beginningOf
	cmd := exec.CommandContext(ctx, p.Command[0], p.Command[1:]...)
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c.w.Spec.Dir, lines, &reason, &errs, time.Second
	err := cmd.Run()
	shown := func(b beginningOf) string {
		const most = 2000
		text := strings.TrimSpace(c.w.Spec.Hide(string(b)))
		return strings.ReplaceAll(strings.ToValidUTF8(text[:min(len(text), most)], ""), "\n", "\n  ")
	}
	var exit *exec.ExitError
	if errors.As(err, &exit) && exit.ExitCode() == 1 && shown(reason) != "" {
		return &checker.Objection{Text: shown(reason), Words: compare.Words(shown(reason))}, nil
	} else if err != nil {
		return nil, p.Errorf("the judge must end within %v, with status 0, or with status 1 after printing what is wrong: %v\n  %s",
			longestJudgement, cmp.Or(ctx.Err(), err), shown(errs))
	}
	return nil, nil
}

// beginningOf keeps the first 64 KiB that are written to it.
type beginningOf []byte

func (b *beginningOf) Write(data []byte) (int, error) {
	*b = append(*b, data[:min(len(data), 64<<10-len(*b))]...)
	return len(data), nil
}
