package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

// timeFlag is a flag for a time on the clock of the machine. Unlike time.ParseDuration it also reads days.
type timeFlag struct{ to *time.Duration }

// TimeFlag returns the value of a flag that reads a time such as 30s or 3d.
func TimeFlag(to *time.Duration) pflag.Value { return timeFlag{to} }

func (f timeFlag) String() string {
	if f.to == nil {
		return ""
	}
	return f.to.String()
}

// Type selects the sentence of valueOf.
func (f timeFlag) Type() string { return "time" }

func (f timeFlag) Set(s string) error {
	text, days := strings.CutSuffix(s, "d")
	if days {
		text += "h"
	}
	d, err := time.ParseDuration(text)
	if days {
		d *= 24
	}
	if err != nil || d/24 > 1e6*time.Hour {
		return fmt.Errorf("%q is no time", s)
	}
	*f.to = d
	return nil
}
