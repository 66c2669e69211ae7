package tlsconf

import (
	"strings"
	"testing"
)

// The results are those of Kafka's SslPrincipalMapper; ! marks an error.
func TestRulesMapNamesAsKafkaDoes(t *testing.T) {
	for _, x := range [][3]string{
		{"DEFAULT", "CN=a,OU=b", "CN=a,OU=b"},
		{"", "CN=a", "!no rule"},
		{"RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,DEFAULT", "CN=kafka-user,OU=ServiceUsers,O=Unknown,L=Unknown", "kafka-user"},
		{"RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,DEFAULT", "CN=x,OU=Other", "CN=x,OU=Other"},
		{"RULE:^CN=(.*?), OU=(.*?)$/$1@$2/L, RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT", "CN=Adm.in,OU=b", "ADM.IN"},
		{"RULE:.*/x/", "CN=a", "xx"},
		{"RULE:^cn=(.*?),ou=(.*?),dc=(.*?),dc=(.*?)$/$1@$2/U", "cn=b,ou=c,dc=d,dc=e", "B@C"},
		{`RULE:^CN=(.*?),.*$/$1-$2\/$10/`, "CN=b,ou=c", "b-$2/b0"},
		{"RULE:^CN=(.*?)$/$1/", "OU=c", "!no rule"},
		{"RULE:CN=(?!root)(.*)/$1/", "CN=reed", "!without lookahead"}, // Kafka: reed
		{`RULE:CN=([^,]+),O=a\/b/$1\/\$/`, "CN=reed,O=a/b", "reed/$"},
		{"RULE:^CN=(.*?)$/$1", "CN=a", "!a rule is"},
		{"RULE:^CN=(.*?)$/$1/X", "CN=a", "!comma"},
		{"RULE:^CN=(.*?)$/$1/LU", "CN=aB", "!comma"},
		{"bad", "CN=a", "!a rule is"},
		{"DEFAULTx", "CN=a", "!comma"},
		{"RULE:^CN=(a$/$1/", "CN=a", "!missing closing"},
		{`RULE:CN=\Qa.b/x/`, "CN=a.b", `!\E`},
		{"RULE:^CN=.*$/$1/", "CN=a", "!has no group"},
		{"RULE:^CN=(.*),(.*)$/$2$1/", "CN=a,é", "éa"},
		{"RULE:(^|,)?(CN|O)=([a-z]+)(,|$)?(O=b)?/<$3>/", "CN=a,O=b", "<a>"},
		{"RULE:^CN=(.*)$//L", "CN=a", ""},
		{",DEFAULT", "CN=a", "CN=a"},
		{"RULE:^CN=(a,b)$/$1/ , DEFAULT", "CN=a,b", "a,b"},
		{"RULE:^CN=(.)(.)(.)(.)(.)(.)(.)(.)(.)(.)(.*)$/$11-$12-$9/", "CN=abcdefghijklm", "klm-a2-i"},
	} {
		list, err := parseRules(x[0])
		got := ""
		if err == nil {
			got, err = list.name(x[1])
		}
		want, fails := strings.CutPrefix(x[2], "!")
		if fails != (err != nil) || fails && !strings.Contains(err.Error(), want) || !fails && got != want {
			t.Errorf("%s of %s: %q %v, want %q", x[0], x[1], got, err, x[2])
		}
	}
}

func FuzzRules(f *testing.F) {
	f.Add(`RULE:^CN=(.*?),(.*)$/$1-$2\/$10/L,DEFAULT`, "CN=a,O=b")
	f.Add("RULE:a*/x/", "aab")
	f.Fuzz(func(t *testing.T, text, name string) {
		if list, err := parseRules(text); err == nil {
			_, _ = list.name(name) // must not panic
		}
	})
}
