package gotest

import "reflect"

// Private returns an unexported field of the struct to which p points. It is not valid if there is none.
func Private(p any, name string) reflect.Value {
	f := reflect.ValueOf(p).Elem().FieldByName(name)
	if !f.IsValid() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

// Field returns the address of such a field, or nil if there is none of this type.
func Field[T any](p any, name string) *T {
	f := Private(p, name)
	if !f.IsValid() {
		return nil
	}
	field, _ := f.Addr().Interface().(*T)
	return field
}
