package yamlfile

import (
	"fmt"
	"regexp"

	"go.yaml.in/yaml/v3"
)

// MostValues limits how far aliases expand, in the units of Size.
const MostValues = 1_000_000

const bytesOfValue = 64

// Size counts a long text as several values. It leaves out the content of a list or a mapping.
func Size(n *yaml.Node) int { return 1 + len(n.Value)/bytesOfValue }

// ErrAliases says that a file exceeds MostValues.
var ErrAliases = fmt.Errorf("aliases expand to more than %d values or %d MB, or to themselves", MostValues, MostValues*bytesOfValue/1_000_000)

// A decoder compares all keys of a mapping with each other, and keeps an error for each equal pair. A few repeats are left to the
// caller, which may not read that mapping, or may allow several keys <<.
const mostKeys, mostRepeats = 20_000, 20

// checker finds what is valid YAML, but too large, or not what its author sees.
type checker struct {
	lines []string
	sizes map[*yaml.Node]int // of the anchors that have ended
}

// gluedKey matches a key or a dash that YAML takes for a text, because of a no-break space.
var gluedKey = regexp.MustCompile(`^[ -]*([\w.-]+:)?\x{a0}`)

// check returns the size of a node with all that it contains.
func (c *checker) check(n *yaml.Node, isKey bool) (size int, err error) {
	switch n.Kind {
	case yaml.AliasNode:
		if c.sizes[n.Alias] == 0 {
			return 0, errorAt(n, "%v", ErrAliases)
		}
		return c.sizes[n.Alias], nil
	case yaml.ScalarNode:
		if n.Style == 0 && gluedKey.MatchString(n.Value) && (isKey || gluedKey.MatchString(c.lines[min(n.Line, len(c.lines))-1])) {
			return 0, errorAt(n, noBreakSpace)
		}
	case yaml.MappingNode:
		err = checkKeys(n, mostRepeats)
	}
	size = Size(n)
	for i := 0; i < len(n.Content) && err == nil; i++ {
		var own int
		own, err = c.check(n.Content[i], n.Kind == yaml.MappingNode && i%2 == 0)
		size += own
		if size > MostValues && err == nil {
			err = errorAt(n.Content[i], "%v", ErrAliases)
		}
	}
	if n.Anchor != "" {
		c.sizes[n] = size
	}
	return size, err
}

// checkKeys refuses a mapping with too many keys, or with more than so many repeats.
func checkKeys(n *yaml.Node, repeats int) error {
	if len(n.Content)/2 > mostKeys {
		return errorAt(n, "this mapping has more than %d keys", mostKeys)
	}
	seen := map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		key := n.Content[i]
		seen[key.Value] = true
		if i/2+1-len(seen) > repeats {
			return errorAt(key, "%s", Twice(key.Value))
		}
	}
	return nil
}
