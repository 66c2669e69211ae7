package kafkadist

import (
	"fmt"
	"regexp"
	"strconv"
)

// Version is the major, minor and patch number of a release. Releases before 1.0 have a fourth
// number, which a Version leaves out.
type Version [3]int

func (v Version) String() string { return fmt.Sprintf("%d.%d.%d", v[0], v[1], v[2]) }

// AtLeast reports whether v is major.minor.0 or later.
func (v Version) AtLeast(major, minor int) bool {
	return v[0] > major || v[0] == major && v[1] >= minor
}

var versionText = regexp.MustCompile(`^(\d{1,4})\.(\d{1,4})(?:\.(\d{1,4})(\.\d{1,4})?)?$`)

// ParseVersion reads a version such as 4.4.0 or 0.10.2.2. 3.9 means 3.9.0.
func ParseVersion(s string) (Version, error) {
	v, _, err := parse(s)
	return v, err
}

// parse also returns the full name of the version, as Maven knows it.
func parse(s string) (v Version, full string, err error) {
	m := versionText.FindStringSubmatch(s)
	if m == nil || m[4] != "" && m[1] != "0" {
		return v, "", fmt.Errorf("%q is not a version of Kafka: write one such as 4.4.0, 3.9 or 0.10.2.2", s)
	}
	for i := range v {
		v[i], _ = strconv.Atoi(m[i+1]) // a missing number is 0
	}
	fourth := m[4]
	if v[0] == 0 && fourth == "" {
		fourth = ".0"
	}
	return v, v.String() + fourth, nil
}
