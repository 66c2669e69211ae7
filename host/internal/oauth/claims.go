package oauth

import (
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4/json"
)

// claims are the members of a token's payload or header. The getters keep the first error.
type claims struct {
	values map[string]any
	err    error
}

// parseClaims reads a JSON object. The decoder of go-jose rejects a name that occurs twice.
func parseClaims(data []byte) (*claims, error) {
	c := &claims{}
	if err := json.Unmarshal(data, &c.values); err != nil || c.values == nil {
		return nil, errors.New("a part of the token is not a JSON object with distinct names")
	}
	return c, nil
}

// maxToken limits the length of a token, and so the depth of its JSON. Identity providers send tokens in HTTP headers, which are much
// smaller.
const maxToken = 128 << 10

var errLongToken = fmt.Errorf("the token has more than %d bytes", maxToken)

// split returns the parts of a token, without any verification.
func split(token string) (header, payload *claims, signature string, err error) {
	if len(token) > maxToken {
		return nil, nil, "", errLongToken
	}
	part := strings.SplitN(token, ".", 4)
	if len(part) != 3 {
		return nil, nil, "", errors.New("the token is not a JWT: it must have three parts, separated by dots")
	}
	var decoded [2]*claims
	for i := range decoded {
		data, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(part[i], "="))
		if err != nil {
			return nil, nil, "", errors.New("a part of the token is not in Base64url")
		}
		if decoded[i], err = parseClaims(data); err != nil {
			return nil, nil, "", err
		}
	}
	return decoded[0], decoded[1], part[2], nil
}

// require sets the error, if a condition is false.
func (c *claims) require(ok bool, format string, args ...any) {
	if !ok && c.err == nil {
		c.err = fmt.Errorf(format, args...)
	}
}

func (c *claims) has(name string) bool { return c.values[name] != nil }

// text returns a claim that is a string; "" if it is absent.
func (c *claims) text(name string) string {
	s, ok := c.values[name].(string)
	c.require(ok || !c.has(name), "the claim %s is not a string", name)
	return s
}

// texts returns a claim that is a string or a list of strings.
func (c *claims) texts(name string) (list []string) {
	items, ok := c.values[name].([]any)
	if !ok && c.has(name) {
		return []string{c.text(name)}
	}
	for _, item := range items {
		s, ok := item.(string)
		c.require(ok, "the claim %s has an element that is not a string", name)
		list = append(list, s)
	}
	return list
}

// subject returns the claim with the name of the principal.
func (c *claims) subject(name string) string {
	s := c.text(name)
	c.require(trim(s) != "", "the token has no claim %s with the name of the principal", name)
	return s
}

// trim removes spaces and control characters at both ends, as Java does.
func trim(s string) string { return strings.TrimFunc(s, func(c rune) bool { return c <= ' ' }) }

// maxSeconds is the end of the year 9999. Later times are set to it, so that sums do not overflow.
const maxSeconds = 253402300799

// ms returns a claim that is a time, in milliseconds since 1970; 0 if it is absent.
func (c *claims) ms(name string) int64 {
	seconds, ok := c.values[name].(float64)
	c.require(ok || !c.has(name), "the claim %s is not a number", name)
	return int64(math.Round(max(-maxSeconds, min(seconds, maxSeconds)) * 1000))
}

// expiry returns the claim exp, which must be after a time.
func (c *claims) expiry(afterMs int64) int64 {
	exp := c.ms("exp")
	c.require(c.has("exp"), "the token has no claim exp")
	c.require(exp > max(afterMs, 0), "the token has expired at %s", timeText(exp))
	return exp
}

func timeText(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
