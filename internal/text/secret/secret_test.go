package secret

import (
	"encoding/base64"
	"strings"
	"testing"
)

func TestVariablesAreClassified(t *testing.T) {
	for want, variables := range map[Secrecy][]string{
		Plain: {"MODE=fast", "N=30", "WAIT=5s", "PATH=/nix/store/0a1b2c3d4e5f6g7h8i9j/bin", "PWD=/home/a", "TOKEN_URL=https://a/b", "AUTH=false",
			"SECRET_FILE=/run/a", "B={{brokers}}", "B=a:1,b:2", "LANG=en_US.UTF-8", "SSL_KEY=./doc.go"},
		Doubtful: {"GREETING=hello world", "X=hunter2", "KEY_SERIALIZER=org.apache.kafka.ByteArraySerializer", "MONKEY=a-b"},
		Secret: {"DB_PASSWORD=x", "PGPASSWORD=x", "MYSQL_PWD=x", "api.key=x", "GH_TOKEN=x", "DB_PASS=x", "SASL_JAAS_CONFIG=x", "URL=postgres://a:hunter2@{{db.host}}/x",
			"URL=redis://:hunter2@db", "URL=jdbc:x?user=a&password=b", "OPTS=-Ddb.password=b", "H=Bearer abcdefghi", "STRIPE=sk_live_4eC39HqLyjWDarjtT1zdp7dc"},
	} {
		for _, v := range variables {
			name, value, _ := strings.Cut(v, "=")
			if got := Classify(name, value); got != want {
				t.Errorf("%s: %v, want %v", v, got, want)
			}
		}
	}
}

func TestSecretsAreHiddenInEachSpelling(t *testing.T) {
	r := Find(Sources{Variables: []string{`A_PASSWORD=p"a s/s<word`, "URL=postgres://app:hunter%402@db/x", "PIN=tusk", "TLS_KEY=first line\nsecond line", "DB_PASSWORD=orders",
		"MAX_TOKENS=4096", "MODE=hello world"}, Public: []string{"orders"}})
	for text, want := range map[string]string{
		`xp"a s/s<wordx p\"a s/s<word p%22a+s%2Fs%3Cword`:         "x[hidden A_PASSWORD]x [hidden A_PASSWORD] [hidden A_PASSWORD]",
		base64.StdEncoding.EncodeToString([]byte(`p"a s/s<word`)): "[hidden A_PASSWORD]",
		"postgres://app:hunter%402@db/x as app with hunter@2":     "[hidden URL] as app with [hidden URL]",
		"the latusk tusk, tusks":                                  "the latusk [hidden PIN], tusks",
		"1s app | first line\n1s app | second line":               "1s app | [hidden TLS_KEY]\n1s app | [hidden TLS_KEY]",
		"hello world: 4096 orders":                                "hello world: 4096 orders",
	} {
		if got := r.Text(text); got != want {
			t.Errorf("%s\ngives %s", text, got)
		}
	}
	if got := r.ShellLine([]string{"app", "", `--p=p"a s/s<word;`, "tusk"}); got != `app '' --p="$A_PASSWORD"';' "$PIN"` {
		t.Error(got)
	}
}

func TestAnEscapedOrShortenedSecretIsHidden(t *testing.T) {
	r := Find(Sources{Variables: []string{"DB_PASSWORD=Käse-geheim-42"}})
	for text, want := range map[string]string{
		`"K\u00e4se-geheim-42"`: `"[hidden DB_PASSWORD]"`, `b'K\xc3\xa4se-geheim-42'`: `b'[hidden DB_PASSWORD]'`,
		"with Käse-geh... and Kä...": "with [hidden DB_PASSWORD]... and Kä...",
	} {
		if got := r.Text(text); got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}

// ofCommand takes words that are separated by |.
func ofCommand(command string, variables ...string) (Redaction, []string) {
	words := strings.Split(command, "|")
	return Find(Sources{Variables: variables, Commands: [][]string{words}, Public: []string{"app", "invoices"}}), words
}

func TestSecretsOfCommandsAreHidden(t *testing.T) {
	for _, command := range []string{
		"app|--password=sesame", "app|--password|sesame", "app|-dbPassword|sesame", "app|--api-key|sesame", "redis-server|--requirepass|sesame",
		`java|-Dsasl.jaas.config=org.PlainLoginModule required username="bob" password="sesame";|-jar|app.jar`, "kcat|-X|sasl.password=sesame",
		"app|--db|postgres://bob:sesame@db/shop", "app|--db=bob:sesame@tcp(db)/shop", "app|host=db password=sesame dbname=shop",
		"app|--db|Server=db;Password=sesame;User=bob", "app|jdbc:mysql://db?user=bob&password=sesame&ssl=true", "app|jdbc:oracle:thin:bob/sesame@db",
		"sh|-c|sleep 1; exec app --password 'sesame' --in orders", `sh|-c|sh -c "app --token sesame"`, "sh|-c|DB_PASS=sesame app", "env|PGPASSWORD=sesame|app",
		`sh|-c|app --password "$LOGIN"`, "sh|-c|app --password ${UNSET:-sesame}", "mysql|-psesame", "app|-u|bob|-p|sesame", "redis-cli|-a|sesame",
		"curl|-u|bob:sesame", "curl|-H|X-Api-Key: sesame", `app|--config|{"password": "sesame"}`, "app|--password|$sesame",
	} {
		r, words := ofCommand(command, "LOGIN=sesame")
		printed := r.ShellLine(words) + r.Text(" cannot log in with $sesame.")
		if strings.Contains(printed, "sesame") {
			t.Errorf("%s gives %s", command, printed)
		}
	}
}

func TestOrdinaryCommandsStay(t *testing.T) {
	for _, command := range []string{
		"app|--key|order_id|--partition-key=customer|--max-tokens|100000|--token-url|https://login/a|--auth|SCRAM-SHA-256",
		"app|--password-file|/run/secrets/db|--no-password|serve|--ask-password|--secret=./doc.go|--bypass|cache",
		"java|-agentlib:jdwp|-cp|build/0a1b2c3d4e5f6a7b8c9d/app.jar|App", "python|-u|app.py|-p|8080|-w|worker|-port|9|--user|1000:1000",
		`sh|-c|mkdir -p data; app --password "$UNSET" --token $(cat token) --secret {{machine}}`,
	} {
		if r, _ := ofCommand(command); len(r) > 0 {
			t.Errorf("%s has the secret %q", command, r[0].text)
		}
	}
}

func TestACommonValueIsHiddenOnlyBesideItsName(t *testing.T) {
	const report = "FAIL: orders-1@1 never reached invoices; 1 fault: 2s kill app-1 after commit for 1s; postgres:5432 wants a password, at billing.py:1 as bob_smith"
	for _, value := range []string{"1", "orders", "invoices", "postgres", "commit", "kill", "app-1", "FAIL", "password", "billing", "bob_smith"} {
		r, words := ofCommand("billing.py|--user|bob_smith|--in|orders|--password|" + value + "|--db=postgres://bob:" + value + "@db")
		for got, want := range map[string]string{
			r.Text(report):     report,
			r.ShellLine(words): "billing.py --user bob_smith --in orders --password '[hidden --password]' --db=postgres://bob:'[hidden password]'@db",
			r.Text("['--password', '" + value + "']"): "['--password', '[hidden --password]']",
		} {
			if got != want {
				t.Errorf("%s: got %s, want %s", value, got, want)
			}
		}
	}
}

func TestBaselinesOfEarlierReleasesStillMatch(t *testing.T) {
	r, _ := ofCommand("app|--token=sesame", "DB_PASSWORD=postgres")
	if got, want := r.Stored("[hidden DB_PASSWORD] rejects sesame"), r.Text("postgres rejects sesame"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
