package kafkaenv

import (
	"maps"
	"slices"
	"strings"

	"trial/engine/kafka/sasl"
)

// PlainUsers returns the users of PLAIN at all listeners.
func (n *Node) PlainUsers() (list []User) {
	for _, config := range slices.Sorted(maps.Keys(n.Configs)) {
		if !strings.HasSuffix(config, jaasConfig) {
			continue
		}
		module, err := sasl.ParseJAAS(n.Configs[config])
		if err != nil {
			continue
		}
		passwords := module.Users()
		for _, name := range slices.Sorted(maps.Keys(passwords)) {
			list = append(list, User{name, passwords[name]})
		}
	}
	return list
}
