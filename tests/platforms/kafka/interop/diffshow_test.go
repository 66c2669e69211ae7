package interop

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func (st *step) api() string { return kmsg.NameForKey(st.req.Key()) }

// toController is added to the name of an API if the request was sent to the controller
// listener.
const toController = " to the controller"

// String formats the request for a failure message.
func (st *step) String() string {
	s := fmt.Sprintf("%s %d %s", st.api(), st.version, show(reflect.ValueOf(st.req).Elem()))
	if st.control {
		s += toController
	}
	s += [...]string{asAdmin: "", asUser: " as a user", asNewcomer: " on a new connection"}[st.sender]
	if st.client == nil {
		s += " client=null"
	}
	if len(st.extra) > 0 {
		s += fmt.Sprintf(" and %d bytes more", len(st.extra))
	}
	return s
}

// show prints the fields that are not zero.
func show(v reflect.Value) string {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() {
			return "null"
		}
		return show(v.Elem())
	case reflect.Struct:
		var parts []string
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.Name != "Version" && f.Name != "UnknownTags" && !v.Field(i).IsZero() {
				parts = append(parts, f.Name+":"+show(v.Field(i)))
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return fmt.Sprintf("%.40x", v.Interface())
		}
		var parts []string
		for i := range v.Len() {
			parts = append(parts, show(v.Index(i)))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case reflect.String:
		return fmt.Sprintf("%.60q", v.String())
	}
	return fmt.Sprint(v.Interface())
}
