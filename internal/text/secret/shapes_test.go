package secret

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPrintedCredentialsAreHiddenByTheirShape(t *testing.T) {
	for _, format := range []string{
		"cannot connect to postgres://app:X@db/shop", "redis://:X@db:6379", "amqp://a@b.org:X@mq", "app:X@tcp(db:3306)/shop", "jdbc:oracle:thin:bob/X@db",
		"jdbc:mysql://db?user=bob&password=X&ssl=true", "Server=db;Pwd=X;User Id=bob", "host=db password=X dbname=shop", "GET /a?api_key=X", "GET /a?access_token=X&b=1",
		`{"user":"a","password":"X"}`, `{"msg":"{\"clientSecret\":\"X\"}"}`, `{'sasl.password': 'X', 'a': 1}`, "{User:app Password:X Host:db}", "{ password: 'X' }",
		"  password: X", "\tssl.key.password = X", "Config(password=X, port=1)", "map[db_pass:X]", "<password>X</password>", "app --db-password X --in a", `['--token', 'X']`,
		`sasl.jaas.config=org.PlainLoginModule required username="a" password="X";`, "sent Bearer X", "X-Api-Key: X",
		"CREATE USER a PASSWORD 'X'", "IDENTIFIED BY 'X'", "AWS_SECRET_ACCESS_KEY=X", "login failed, password: X (user app)",
	} {
		for _, value := range []string{"Zq7sesame", "a+b/c9sesame=="} {
			got := Redaction{}.Text(strings.Replace(strings.Replace(format, "X-", "x-", 1), "X", value, 1))
			if mark.ReplaceAllString(got, "X") != strings.Replace(format, "X-", "x-", 1) || (Redaction{}).Text(got) != got {
				t.Errorf("%s gives %s", format, got)
			}
		}
	}
	for _, text := range []string{"mysql://a:p@ss#sesame@db", `password="open sesame"`, "password: sesame", "Authorization: Basic sesame", "password=1,sesame", "password=$sesame", "https://ghp_0123456789abcsesame@host",
		"eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.sesame", `-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgsesame\n-----END`, "user: a password: sesame port: 1"} {
		if got := (Redaction{}).Text(text); strings.Contains(got, "sesame") {
			t.Errorf("%s gives %s", text, got)
		}
	}
}

func TestOrdinaryOutputStays(t *testing.T) {
	for _, text := range []string{
		"PASS: at-least-once", `{"verdict":"pass","key":"rec-30"}`, "second pass: 100 records", `orders-0@5 (key "rec-30")`, "http://db:8080/users/bob@example.org", "http://a:1,http://bob@b",
		`password authentication failed for user "app"`, "invalid password: too short", "cannot refresh token: unauthorized", "open /etc/passwd: permission denied",
		"Unexpected token '<' in JSON", "Unrecognized token 'malformed'", "fencing token=17", "auth-token:8080", "max_tokens=100000", "token_url=https://login/a", "missing bearer token",
		"ssl.key.password = null", "sasl.jaas.config = [hidden]", "password=***", "password=[hidden DB_PASSWORD]", `--password="$DB_PASSWORD"`, `{"token":"{{id}}-abcd"}`,
		"postgres://bob:'[hidden password]'@db", "postgres://bob:${PW}@db", "postgres://bob:[hidden URL]@db", "--password '[hidden --password]'", "--no-password serve", "--password --in a",
		"connect(password=cfg.password)", `token = os.environ["TOKEN"]`, "if password == other:", "def log_in(password: str):", `missing: ['password', 'username']`, "List<Token> tokens", "PWD=/",
		"(*Client).fetchToken(0xc000123456)", "token.go:12", `"credentials": {`,
	} {
		if got := (Redaction{}).Text(text); got != text {
			t.Errorf("%s gives %s", text, got)
		}
	}
}

func TestCredentialsOfConfigFilesAreHiddenWithoutTheirNames(t *testing.T) {
	const printed = "app cannot log in to files with Zq7sesame99; set DB_PASSWORD"
	for name, x := range map[string]struct{ content, label string }{
		"db.url":        {"postgres://app:Zq7sesame99@db/shop\n", "password"},
		"app.yaml":      {"db:\n  user: app\n  password: Zq7sesame99 # rotated\n", "password"},
		"app.json":      {`{"apiKey": "Zq7sesame99"}`, "apiKey"},
		"db_password":   {"Zq7sesame99\n", "db_password"},
		"tls.key":       {"-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBg\nZq7sesame99\n-----END PRIVATE KEY-----\n", "key"},
		"nsswitch.conf": {"passwd: files\npassword=DB_PASSWORD\n", ""},
		"app.py":        {"password = Zq7sesame99\n", ""},
	} {
		file, want := filepath.Join(t.TempDir(), name), printed
		if err := os.WriteFile(file, []byte(x.content), 0o600); err != nil {
			t.Fatal(err)
		}
		if x.label != "" {
			want = strings.Replace(printed, "Zq7sesame99", "[hidden "+x.label+"]", 1)
		}
		if got := InFile(file).Text(printed); got != want {
			t.Errorf("%s gives %s", name, got)
		}
	}
}
