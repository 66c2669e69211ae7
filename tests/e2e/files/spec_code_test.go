package files

import (
	"fmt"
	"strings"
	"testing"

	"trial/sim/service/spec"
)

func TestTheKeyCodeSaysWhatIsWatched(t *testing.T) {
	for _, c := range []struct {
		single bool
		code   []string
		want   string
	}{
		{false, nil, "&{[]}"}, {true, nil, "<nil>"}, {true, []string{"on"}, "&{[]}"}, {false, []string{"off"}, "<nil>"},
		{false, []string{"./src", "!../gen", "com.shop"}, "&{[/srv/app/src !/srv/gen com.shop]}"},
	} {
		v := &spec.Service{Name: "app", Command: []string{"python3"}, Dir: "/srv/app", Single: c.single, Code: c.code}
		if got := fmt.Sprint(v.Watch()); got != c.want {
			t.Errorf("%q: got %s, want %s", c.code, got, c.want)
		}
	}
	for _, wrong := range [][]string{{"off", "src"}, {""}, {"a["}} {
		s, _ := spec.OfCommand([]string{"app"})
		if err := (&spec.Flags{Code: wrong}).Apply(s); !strings.HasPrefix(fmt.Sprint(err), "--code: ") {
			t.Errorf("%q: %v", wrong, err)
		}
	}
}
