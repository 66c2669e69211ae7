package input

import (
	"net"
	"regexp"
	"strconv"
)

// CheckBootstrap checks the addresses of --bootstrap.
func CheckBootstrap(addrs []string) error {
	for _, addr := range addrs {
		host, port, err := net.SplitHostPort(addr)
		if n, _ := strconv.Atoi(port); err != nil || host == "" || n < 1 || n > 65535 {
			return Errorf("--bootstrap %q is no address; write HOST:PORT, as in localhost:9092", addr)
		}
	}
	return nil
}

var prefixForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,199}$`)

// CheckPrefix checks --prefix, with which the names of topics begin.
func CheckPrefix(prefix string) error {
	if !prefixForm.MatchString(prefix) {
		return Errorf("--prefix %q must begin with a letter or a digit, and have at most 200 letters, digits, dots, hyphens and underscores", prefix)
	}
	return nil
}
