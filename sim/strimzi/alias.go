package strimzi

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// resolve follows aliases.
func resolve(n *yaml.Node) *yaml.Node {
	for n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	return n
}

// maxRepeated is the number of values that the aliases of a document may add. Nested aliases
// multiply, so a short file could otherwise take hours.
const maxRepeated = 200_000

// aliases checks the aliases of a document.
type aliases struct {
	repeated int
	open     []*yaml.Node // the nodes that contain the current one
}

// check returns the first alias that contains itself or exceeds maxRepeated, or nil. via is the
// alias by which n was reached, nil if there is none.
func (a *aliases) check(n, via *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		if slices.Contains(a.open, n.Alias) {
			return n
		}
		if via == nil {
			via = n
		}
		return a.check(n.Alias, via)
	}
	if via != nil {
		if a.repeated++; a.repeated > maxRepeated {
			return via
		}
	}
	if n.Anchor != "" {
		a.open = append(a.open, n)
		defer func() { a.open = a.open[:len(a.open)-1] }()
	}
	for _, child := range n.Content {
		if bad := a.check(child, via); bad != nil {
			return bad
		}
	}
	return nil
}

// merge adds the entries of the mappings after the key <<. Entries that the list has already have
// priority.
func (v value) merge(list []field, from *yaml.Node) []field {
	sources := []*yaml.Node{from}
	if from.Kind == yaml.SequenceNode {
		sources = from.Content
	}
	for _, n := range sources {
		v.node = resolve(n)
		for _, f := range v.fields() {
			if _, has := find(list, f.name); !has {
				list = append(list, f)
			}
		}
	}
	return list
}
