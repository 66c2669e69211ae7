package tier

import (
	"flag"
	"fmt"
	"strconv"
	"testing"
)

func TestEachTierIncludesTheLowerOnes(t *testing.T) {
	short := strconv.FormatBool(testing.Short())
	t.Cleanup(func() { _ = flag.Set("test.short", short) })
	for _, c := range []struct {
		short, variable string
		want            Tier
	}{{"true", "", Short}, {"true", "1", Short}, {"false", "", Normal}, {"false", "1", Long}} {
		if err := flag.Set("test.short", c.short); err != nil {
			t.Fatal(err)
		}
		t.Setenv(longVariable, c.variable)
		if fullTag && c.want != Short {
			c.want = Full
		}
		got := fmt.Sprint(Is(Short), Is(Normal), Is(Long), Is(Full), Pick(Short, Normal, Full))
		want := fmt.Sprint(true, c.want >= Normal, c.want >= Long, c.want == Full, [...]Tier{Short, Normal, Normal, Full}[c.want])
		if got != want {
			t.Errorf("-short=%s and %s=%s: %s, want %s", c.short, longVariable, c.variable, got, want)
		}
	}
}
