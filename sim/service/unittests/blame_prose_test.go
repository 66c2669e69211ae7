package unittests_test

import (
	"strings"
	"testing"

	"trial/sim/service/blame"
	"trial/sim/service/identity"
)

func TestASettingIsNotFoundInACommentOrAMessage(t *testing.T) {
	for _, c := range []struct{ file, source, want string }{
		{"app.py", `"""Publishes with the defaults: acks=1."""`, ""},
		{"app.py", "'''\nacks=1\n'''\nProducer(acks=1)", "setting:4"},
		{"app.py", "Producer()  # acks=1 by default\n# it's\nProducer({'acks': '1'})", "setting:3"},
		{"app.py", "half = n // 2; Producer(tag='#', acks=1)", "setting:1"},
		{"app.py", "note = 'we use acks=1 for speed'", ""},
		{"app.py", "print('acks=1')\nlogger.info(f'acks={acks}')", ""},
		{"app.py", "options = ['acks=1']", "setting:1"},
		{"app.js", "/*\n acks: 1\n*/\nconnect('http://a', {acks: 1}) // acks: 0", "setting:4"},
		{"app.go", "const usage = `\nacks=1\n`\nconfig.SetKey(`acks`, 1)", "setting:4"},
		{"App.java", "String help = \"\"\"\n  acks=1\n  \"\"\";\nprops.put(\"acks\", \"1\");", "setting:4"},
		{"application.yaml", "url: http://a # acks: 1\nacks: \"${ACKS: 1}\"", "setting:2"},
	} {
		f := newCodeScene().Story(identity.Trail{Setting: identity.WeakAcks, SetOn: "app-1"})[0]
		p := blame.Project{Loaded: []blame.File{{Path: c.file, Lines: strings.Split(c.source, "\n")}}, Others: func(func(string) bool) []blame.File { return nil }}
		if f.Locate(p.WithoutProse()); placesOf(f) != c.want {
			t.Errorf("%s has %q, want %q:\n%s", c.file, placesOf(f), c.want, c.source)
		}
	}
}
