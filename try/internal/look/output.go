package look

import (
	"bufio"
	"bytes"
	"io"
	"strings"

	"trial/internal/text/secret"
	"trial/sim/linux"
)

// redactedOutput passes on the output of a command without secrets. It waits for whole lines, because a program may write a
// secret in parts.
type redactedOutput struct {
	redaction secret.Redaction
	to        [2]*bufio.Writer
	rest      [2][]byte
}

func newRedactedOutput(r secret.Redaction, stdout, stderr io.Writer) *redactedOutput {
	return &redactedOutput{redaction: r, to: [2]*bufio.Writer{bufio.NewWriter(stdout), bufio.NewWriter(stderr)}}
}

func (o *redactedOutput) write(stream int, b []byte) {
	i := stream - 1
	defer o.to[i].Flush()
	for line := range bytes.Lines(b) {
		o.rest[i] = append(o.rest[i], line...)
		if line[len(line)-1] == '\n' {
			o.pass(i)
		}
	}
}

// flush also passes on a line that has not ended, such as a prompt.
func (o *redactedOutput) flush() {
	for i := range o.rest {
		o.pass(i)
		_ = o.to[i].Flush()
	}
}

func (o *redactedOutput) pass(i int) {
	line := string(o.rest[i])
	o.rest[i] = o.rest[i][:0]
	if text, ok := strings.CutSuffix(line, "\r\n"); ok {
		line = text + "\n"
	}
	if line != "" && !linux.IsJavaGreeting(line) {
		_, _ = io.WriteString(o.to[i], o.redaction.Text(line)) // as fmt.Print does
	}
}
