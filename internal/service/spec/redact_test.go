package spec

import (
	"encoding/base64"
	"strings"
	"testing"
)

func TestVariablesAreClassified(t *testing.T) {
	for want, variables := range map[secrecy][]string{
		plain: {"MODE=fast", "N=30", "WAIT=5s", "PATH=/nix/store/0a1b2c3d4e5f6g7h8i9j/bin", "PWD=/home/a", "TOKEN_URL=https://a/b", "AUTH=false",
			"SECRET_FILE=/run/a", "B={{brokers}}", "B=a:1,b:2", "LANG=en_US.UTF-8", "SSL_KEY=./redact.go"},
		doubtful: {"GREETING=hello world", "X=hunter2", "KEY_SERIALIZER=org.apache.kafka.ByteArraySerializer", "MONKEY=a-b"},
		secret: {"DB_PASSWORD=x", "PGPASSWORD=x", "MYSQL_PWD=x", "api.key=x", "GH_TOKEN=x", "DB_PASS=x", "SASL_JAAS_CONFIG=x", "URL=postgres://a:hunter2@{{db.host}}/x",
			"URL=redis://:hunter2@db", "URL=jdbc:x?user=a&password=b", "OPTS=-Ddb.password=b", "H=Bearer abcdefghi", "STRIPE=sk_live_4eC39HqLyjWDarjtT1zdp7dc"},
	} {
		for _, v := range variables {
			name, value, _ := strings.Cut(v, "=")
			if got, _ := classify(name, value); got != want {
				t.Errorf("%s: %v, want %v", v, got, want)
			}
		}
	}
}

func TestSecretsAreHiddenInEachSpelling(t *testing.T) {
	r := newRedaction([]string{`A_PASSWORD=p"a s/s<word`, "URL=postgres://app:hunter%402@db/x", "PIN=test", "TLS_KEY=first line\nsecond line", "DB_PASSWORD=orders",
		"MAX_TOKENS=4096", "MODE=hello world"}, []string{"orders"})
	for text, want := range map[string]string{
		`xp"a s/s<wordx p\"a s/s<word p%22a+s%2Fs%3Cword`:         "x[hidden A_PASSWORD]x [hidden A_PASSWORD] [hidden A_PASSWORD]",
		base64.StdEncoding.EncodeToString([]byte(`p"a s/s<word`)): "[hidden A_PASSWORD]",
		"postgres://app:hunter%402@db/x as app with hunter@2":     "[hidden URL] as app with [hidden URL]",
		"the latest test, tests":                                  "the latest [hidden PIN], tests",
		"1s app | first line\n1s app | second line":               "1s app | [hidden TLS_KEY]\n1s app | [hidden TLS_KEY]",
		"hello world: 4096 orders":                                "hello world: 4096 orders",
	} {
		if got := r.Text(text); got != want {
			t.Errorf("%s\ngives %s", text, got)
		}
	}
	if got := (&Spec{Redaction: r}).ShellLine([]string{"app", "", `--p=p"a s/s<word;`, "test"}); got != `app '' --p="$A_PASSWORD"';' "$PIN"` {
		t.Error(got)
	}
}

func TestAnEscapedOrShortenedSecretIsHidden(t *testing.T) {
	r := newRedaction([]string{"DB_PASSWORD=Käse-geheim-42"}, nil)
	for text, want := range map[string]string{
		`"K\u00e4se-geheim-42"`: `"[hidden DB_PASSWORD]"`, `b'K\xc3\xa4se-geheim-42'`: `b'[hidden DB_PASSWORD]'`,
		"with Käse-geh... and Kä...": "with [hidden DB_PASSWORD]... and Kä...",
	} {
		if got := r.Text(text); got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}
