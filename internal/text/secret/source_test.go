package secret

import (
	"strings"
	"testing"
)

func TestSecretsInSourceAreHidden(t *testing.T) {
	for _, line := range []string{
		`password: str = "sesame"`, `token: Optional[str] | None = 'sesame'`, `const apiKey: string = "sesame"`, `var password string = "sesame"`,
		`secret := []byte("sesame")`, `DB_PASS = """sesame"""`, `pwd = SecretStr("sesame")`, `if token == "sesame":`, `{user: "shop", pass: "sesame"}`,
		`"redis://:sesame@cache:6379"`, `"amqp://shop:a@sesame@mq/"`, `"shop:sesame@tcp(db)/shop"`, `"https://pay/?a=1&access_token=sesame"`,
		`{"Authorization": "Token sesame"}`, `h.Set(name, "Bearer sesame")`, `"X-Api-Key": "sesame"`, `props.put("ssl.key.password", "sesame")`,
		`post(url, auth=("shop", "sesame"))`, `auth=HTTPBasicAuth(user, "sesame")`, `smtp.login("shop", "sesame")`, `PlainCredentials("shop", "sesame")`,
		`DriverManager.getConnection(url, "shop", "sesame")`, `password = os.getenv("DB", "sesame")`, `x = os.getenv("DB_PASSWORD", "sesame")`,
		`process.env.PASSWORD || 'sesame'`, `password = os.getenv("DB_PASSWORD") or "sesame"`, `{"password": os.getenv("DB_PASSWORD", "sesame")}`,
	} {
		if got := HideInSource(line); strings.Contains(got, "sesame") {
			t.Errorf("%s becomes %s", line, got)
		}
	}
	for _, line := range []string{
		`db.execute("insert into orders values (%s)", "rec-7")`, `post("http://pay:8080/charge", json={"to": "a@b"})`, `except OSError: pass`,
		`save(author, "book")`, `send("orders", token)`,
	} {
		if got := HideInSource(line); got != line {
			t.Errorf("%s becomes %s", line, got)
		}
	}
}
