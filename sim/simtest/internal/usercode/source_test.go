package usercode

import (
	"strings"
	"testing"
)

func TestPackageVariablesAreFoundInASource(t *testing.T) {
	const source = `package p
var a, b Type
var (
	c = f(x, y)
	d, e = func() { var local, other int; g() }, z
	h map[key]struct{ field int }
)
const k = 1
func main(p, q int) { var (inner int) }
var last = Type{one, two}`
	if got := strings.Join(packageVariables([]byte(source)), " "); got != "a b c d e h last" {
		t.Error(got)
	}
}
