package strimzi

import "go.yaml.in/yaml/v3"

// resolve follows aliases.
func resolve(n *yaml.Node) *yaml.Node {
	for n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	return n
}

// merge adds the entries of the mappings after the keys <<. Entries that the list has already have
// priority; index has their positions.
func (v value) merge(list []field, index map[string]int, from []*yaml.Node) []field {
	for _, n := range from {
		if v.node = resolve(n); v.node.Kind == yaml.SequenceNode {
			list = v.merge(list, index, v.node.Content)
			continue
		}
		for _, f := range v.fields() {
			if _, has := index[f.name]; !has {
				index[f.name], list = len(list), append(list, f)
			}
		}
	}
	return list
}
