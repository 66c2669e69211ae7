package input

import "fmt"

// Error is an error in the command line or the input. The exit code is 2, and the message says what would be right.
type Error struct{ err error }

func (e Error) Error() string { return e.err.Error() }
func (e Error) Unwrap() error { return e.err }

// Wrong marks err as an Error.
func Wrong(err error) error { return Error{err} }

// Errorf returns an Error.
func Errorf(format string, args ...any) error { return Error{fmt.Errorf(format, args...)} }
