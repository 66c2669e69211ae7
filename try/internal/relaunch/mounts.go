package relaunch

import (
	"encoding/csv"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Mount is a file or a folder of the host that the container has at Path(Source).
type Mount struct {
	Source   string
	Writable bool
}

var ofWindows = regexp.MustCompile(`^(?:([A-Za-z]):[\\/]|\\\\)`)

// Path returns the path that the container has for an absolute one of the host. C:\shop becomes /c/shop.
func Path(host string) string {
	m := ofWindows.FindStringSubmatch(host)
	if m == nil {
		return host
	}
	return path.Join("/", strings.ToLower(m[1]), strings.ReplaceAll(host[len(m[0]):], `\`, "/"))
}

func (m Mount) covers(other Mount) bool {
	return strings.HasPrefix(Path(other.Source)+"/", Path(m.Source)+"/") && (m.Writable || !other.Writable)
}

// needed returns the mounts that no other one covers, with parents first. The image keeps its own root, /proc, /sys and /dev.
func needed(all []Mount) (list []Mount) {
	for _, m := range all {
		top, _, _ := strings.Cut(Path(m.Source)[1:], "/")
		covered := slices.ContainsFunc(list, func(other Mount) bool { return other.covers(m) })
		if !covered && !slices.Contains([]string{"", "proc", "sys", "dev"}, top) {
			list = append(slices.DeleteFunc(list, m.covers), m)
		}
	}
	slices.SortFunc(list, func(a, b Mount) int { return strings.Compare(Path(a.Source), Path(b.Source)) })
	return list
}

// option returns the value of --mount, which engines read as CSV.
func (m Mount) option() string {
	fields := []string{"type=bind", "source=" + m.Source, "target=" + Path(m.Source)}
	if !m.Writable {
		fields = append(fields, "readonly")
	}
	var b strings.Builder
	_ = csv.NewWriter(&b).WriteAll([][]string{fields})
	return strings.TrimSuffix(b.String(), "\n")
}
