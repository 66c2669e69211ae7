package blackbox_test

import (
	"reflect"
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/internal/blackbox"
)

// rules returns the violated rules.
func rules(r *blackbox.Report) (list []string) {
	for _, v := range r.Violations {
		list = append(list, v.Rule)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// A function, an interface or a pointer would let the checkers ask the simulator, past the import rule.
func TestAllowancesArePlainData(t *testing.T) {
	var visit func(path string, of reflect.Type)
	visit = func(path string, of reflect.Type) {
		switch of.Kind() {
		case reflect.Func, reflect.Interface, reflect.Pointer, reflect.Chan:
			t.Errorf("%s is a %v", path, of.Kind())
		case reflect.Map, reflect.Slice, reflect.Array:
			visit(path, of.Elem())
		case reflect.Struct:
			for f := range of.Fields() {
				visit(path+"."+f.Name, f.Type)
			}
		}
	}
	visit("Allowances", reflect.TypeFor[checks.Allowances]())
}
