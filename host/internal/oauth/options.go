package oauth

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// Options are the configs of one listener for OAUTHBEARER.
type Options struct {
	// Get returns the value of a config of this listener, or its default; "" if it is not set.
	Get func(name string) string
	// JAAS are the options of the login module; nil if there is no JAAS config.
	JAAS map[string]string
	// Handshake starts TLS with an identity provider; nil: with the certificates of the operating system.
	Handshake func(ctx context.Context, nc net.Conn, host string) (*tls.Conn, error)
}

// prefix begins the names of most configs.
const prefix = "sasl.oauthbearer."

// kafkaPackage has Kafka's classes for OAUTHBEARER.
const kafkaPackage = "org.apache.kafka.common.security.oauthbearer."

// settings reads options, and keeps the first error.
type settings struct {
	Options
	err error
}

func (s *settings) fail(format string, args ...any) {
	if s.err == nil {
		s.err = fmt.Errorf(format, args...)
	}
}

// option returns an option of the login module, or its default.
func (s *settings) option(name, otherwise string) string {
	return cmp.Or(strings.TrimSpace(s.JAAS[name]), otherwise)
}

// maxDuration is a hundred years. Longer durations are shortened, so that sums do not overflow.
const maxDuration = 100 * 365 * 24 * time.Hour

// duration returns a config that is a whole number of units.
func (s *settings) duration(name string, unit time.Duration, least int64) time.Duration {
	return s.parseDuration(name, s.Get(name), unit, least)
}

func (s *settings) parseDuration(name, value string, unit time.Duration, least int64) time.Duration {
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil || n < least {
		s.fail("%s = %q: must be a whole number from %d", name, value, least)
	}
	return time.Duration(min(n, int64(maxDuration/unit))) * unit
}

// fraction returns a config that is a number in a range.
func (s *settings) fraction(name string, least, most float64) float64 {
	f, err := strconv.ParseFloat(s.Get(name), 64)
	if err != nil || !(f >= least && f <= most) {
		s.fail("%s = %q: must be a number from %v to %v", name, s.Get(name), least, most)
	}
	return f
}

// class returns which of Kafka's classes a config names, without the package; "" if it is not set. A program in Go cannot load
// other classes.
func (s *settings) class(name string, known ...string) string {
	value := s.Get(name)
	if value == "" {
		return ""
	}
	for _, class := range known {
		// Until Kafka 3.9 the callback handlers were also in the package "secured".
		if value == kafkaPackage+class || value == kafkaPackage+"secured."+class {
			return class
		}
	}
	s.fail("%s = %s: this broker cannot load Java classes; it has %s", name, value, kafkaPackage+strings.Join(known, ", "+kafkaPackage))
	return ""
}

// location returns a config that is a URL: either the path of a file, or the URL for HTTP.
func (s *settings) location(name string) (path string, remote *url.URL) {
	value := s.Get(name)
	if value == "" {
		s.fail("%s is missing: write a URL that begins with https:, http: or file:", name)
		return "", nil
	}
	u, err := url.Parse(value)
	switch {
	case err != nil:
	case (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "":
		return "", u
	case u.Scheme == "file" && (u.Host == "" || u.Host == "localhost") && u.Path+u.Opaque != "":
		if drive := strings.TrimPrefix(u.Path, "/"); filepath.VolumeName(drive) != "" { // file:///C:/keys.json
			return drive, nil
		}
		return u.Path + u.Opaque, nil
	}
	// The value is not quoted, because a URL may contain a password.
	s.fail("%s is not a valid URL: write https://HOST/PATH, http://HOST/PATH or file:///PATH", name)
	return "", nil
}
