package testconfig

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ExpectsFailure reports whether the test passes only if it finds a known bug.
func (c Config) ExpectsFailure() bool { return c.WantCode != "" || c.WantFailure != "" }

// Expectation returns the name of the field that expects a failure, and what it expects, for messages.
func (c Config) Expectation() (field, value string) {
	switch {
	case c.WantCode == "":
		return "WantFailure", strconv.Quote(c.WantFailure)
	case c.WantFailure == "":
		return "WantCode", strconv.Quote(c.WantCode)
	}
	return "WantCode", fmt.Sprintf("%q and the text %q", c.WantCode, c.WantFailure)
}

// NotFoundText says that no run had the failure which the test expects.
func (c Config) NotFoundText() string {
	field, value := c.Expectation()
	return "Config." + field + ": no run failed with " + value
}

// Wants reports whether a failure with this printed text and these codes is the one that the test expects.
func (c Config) Wants(printed string, codes ...string) bool {
	return c.ExpectsFailure() && (c.WantCode == "" || slices.Contains(codes, c.WantCode)) && strings.Contains(printed, c.WantFailure)
}
