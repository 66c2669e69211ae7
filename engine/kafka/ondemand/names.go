package ondemand

import (
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// lastError is the largest error code of Kafka 4.3.
const lastError = 133

// APIName returns Kafka's name of an API, as in its protocol guide.
func APIName(key int16) string {
	if kmsg.Key(key) == kmsg.AlterPartitionAssignments {
		return "AlterPartitionReassignments"
	}
	return strings.NewReplacer("ID", "Id", "ACL", "Acl", "SCRAM", "Scram", "SASL", "Sasl").Replace(kmsg.NameForKey(key))
}

// ErrorNames returns the names of all errors, by code.
func ErrorNames() (names []string) {
	for code := int16(-1); code <= lastError; code++ {
		if name := wire.ErrorName(code); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// ErrorCode returns the code of an error; 0 if there is none with this name.
func ErrorCode(name string) int16 {
	for code := int16(-1); code <= lastError; code++ {
		if code != 0 && wire.ErrorName(code) == name {
			return code
		}
	}
	return 0
}

// Lacks returns a condition of the rule that requests of its API do not contain; empty: there is none.
func (x *Rule) Lacks() string {
	if x.API == AnyAPI {
		switch {
		case x.Topic != "":
			return "topic"
		case len(x.Partitions) > 0:
			return "partition"
		case x.Group != "":
			return "group"
		}
		return ""
	}
	in := kmsg.RequestForKey(x.API)
	req, resp := reflect.ValueOf(in).Elem().Type(), reflect.ValueOf(in.ResponseKind()).Elem().Type()
	topics, found := req.FieldByName("Topics")
	if groups, ok := req.FieldByName("Groups"); ok && groups.Type.Elem().Kind() == reflect.Struct {
		topics, found = groups.Type.Elem().FieldByName("Topics")
	} else if _, ok := resp.FieldByName("Topics"); !ok {
		found = false
	}
	partitions := kmsg.Key(x.API) == kmsg.Metadata
	if found && !partitions {
		_, partitions = topics.Type.Elem().FieldByName("Partitions")
	}
	group := slices.ContainsFunc([]string{"Group", "Groups", "GroupID", "GroupIDs", "CoordinatorKey"}, func(name string) bool {
		_, ok := req.FieldByName(name)
		return ok
	})
	switch {
	case x.Topic != "" && !found:
		return "topic"
	case len(x.Partitions) > 0 && !(found && partitions):
		return "partition"
	case x.Group != "" && !group:
		return "group"
	}
	return ""
}
