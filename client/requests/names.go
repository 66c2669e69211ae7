package requests

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Distinct truncates each list before the first element that repeats the name of an earlier
// one. Clients do not send such requests, and Kafka's response often depends on the order of a
// hash map.
func Distinct(req kmsg.Request) { distinct(reflect.ValueOf(req).Elem()) }

func distinct(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Name != "UnknownTags" {
				distinct(v.Field(i))
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		var seen []string
		for i := range v.Len() {
			distinct(v.Index(i))
			name := Identity(v.Index(i), "")
			if slices.Contains(seen, name) {
				v.SetLen(i)
				return
			}
			seen = append(seen, name)
		}
	}
}

// names are the fields that identify an element of a list.
var names = []string{"Topic", "Partition", "Name", "Type", "Group", "GroupID", "ResourceName", "ResourceType", "TransactionalID", "EntityType", "MemberID", "Dir",
	"TopicID", "ProducerID"}

// Identity returns the fields that identify an element of a list, except the field other.
func Identity(v reflect.Value, other string) string {
	if v.Kind() != reflect.Struct {
		return fmt.Sprint(v.Interface())
	}
	var s strings.Builder
	for _, name := range names {
		if name == "ProducerID" && v.FieldByName("TransactionalID").IsValid() {
			continue
		}
		if f := v.FieldByName(name); f.IsValid() && name != other {
			if f.Kind() == reflect.Pointer && !f.IsNil() {
				f = f.Elem()
			}
			fmt.Fprint(&s, f.Interface(), " ")
		}
	}
	return s.String()
}

// First returns the first value of type T in the fields with these names, at any depth of a request.
func First[T any](req kmsg.Request, fields ...string) (value T, found bool) {
	var visit func(v reflect.Value, wanted bool)
	visit = func(v reflect.Value, wanted bool) {
		switch v = reflect.Indirect(v); {
		case found || !v.IsValid() || !v.CanInterface():
		case v.Kind() == reflect.Struct:
			for i := range v.NumField() {
				visit(v.Field(i), slices.Contains(fields, v.Type().Field(i).Name))
			}
		case v.Kind() == reflect.Slice && v.Len() > 0:
			visit(v.Index(0), wanted)
		case wanted:
			value, found = v.Interface().(T)
		}
	}
	visit(reflect.ValueOf(req), false)
	return value, found
}
