package linux

import (
	"strings"
	"testing"
)

func TestTheSettingCorrectsWhichCodeIsTheUsers(t *testing.T) {
	const installed = "/usr/lib/python3.12/site-packages/billing/app.py"
	for _, c := range []struct {
		patterns, file string
		library        *string
		want           bool
	}{
		{"", "/app/main.py", nil, true},
		{"", "/app/order_pb2.py", nil, false},
		{"", "/app/node_modules/kafkajs/index.js", nil, false},
		{"", "/app/lib/faust/app.py", new("/app/lib/"), false},
		{"", installed, nil, false},
		{"billing", installed, nil, true},
		{"billing.app", installed, nil, true},
		{"billing", "/app/main.py", nil, false},
		{"billing", "/billing/lib/faust/app.py", new("/billing/lib/"), false},
		{"/app", "/app/node_modules/kafkajs/index.js", nil, false},
		{"/app", "/srv/app/main.js", nil, false},
		{"!*_test.py", "/app/main.py", nil, true},
		{"/app !gen", "/app/gen/x.py", nil, false},
		{"com.shop", "com/shop/Ledger.java", new(""), true},
		{"", "org/apache/Pool.java", new(""), false},
	} {
		if got := (&CodeSetting{strings.Fields(c.patterns)}).owns(c.file, c.library); got != c.want {
			t.Errorf("%q, %s: %v", c.patterns, c.file, got)
		}
	}
}

func TestShortestPathTellsFilesApart(t *testing.T) {
	all := []string{"/app/a/util.py", "/app/b/util.py", "/app/myutil.py"}
	for i, want := range []string{"a/util.py", "b/util.py", "myutil.py"} {
		if got := ShortestPath(all[i], all); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
