package kfake

import (
	"fmt"
	"io"
	"time"
)

// Logger receives a cluster's log lines.
type Logger interface {
	Logf(level LogLevel, format string, args ...any)
}

// LogLevel is a log line's severity.
type LogLevel int8

// The levels, from none to all lines.
const (
	LogLevelNone LogLevel = iota
	LogLevelError
	LogLevelWarn
	LogLevelInfo
	LogLevelDebug
)

// String returns three letters.
func (l LogLevel) String() string {
	if l < LogLevelNone || l > LogLevelDebug {
		l = LogLevelNone
	}
	return [...]string{"NON", "ERR", "WRN", "INF", "DBG"}[l]
}

// BasicLogger writes all lines up to a level to dst.
func BasicLogger(dst io.Writer, level LogLevel) Logger { return &basicLogger{dst, level} }

type basicLogger struct {
	dst   io.Writer
	level LogLevel
}

// Logf writes one line.
func (b *basicLogger) Logf(level LogLevel, format string, args ...any) {
	if level <= b.level {
		fmt.Fprintf(b.dst, "%s [%s] %s\n", time.Now().Format("15:04:05.000"), level, fmt.Sprintf(format, args...))
	}
}

type noLogger struct{}

func (noLogger) Logf(LogLevel, string, ...any) {}
