package files

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"trial/sim/service/spec"
)

func TestPasswordsAreFoundInSettings(t *testing.T) {
	var jar bytes.Buffer
	archive := zip.NewWriter(&jar)
	entry, _ := archive.Create("BOOT-INF/classes/application.yml")
	_, _ = entry.Write([]byte("sasl:\n  password: ${PW:s3 cret}\n  secret: ${PW:s3cret}\n"))
	_ = archive.Close()
	for _, c := range []struct{ arg, variable, file, content string }{
		{variable: "KAFKA_SASL_PASSWORD=s3cret"},
		{variable: "LOGIN=s3cret"},
		{variable: `JAAS=x.ScramLoginModule required username="a" password="s3cret";`},
		{variable: "BROKER=kafka://alice:s3cret@n1:9092"},
		{arg: "s3cret"},
		{arg: "-Dsasl.password=s3cret"},
		{file: "app.py", content: "import os\nconf = {'sasl.password': 's3cret'}\n"},
		{file: "app.json", content: "{\n" + `"jaas": "x required password=\"s3cret\";"}`},
		{file: "kafka_login", content: "s3cret\n"},
		{file: "app.jar", content: jar.String()},
	} {
		name := filepath.Join(t.TempDir(), c.file)
		if c.file != "" {
			if err := os.WriteFile(name, []byte(c.content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got := slices.Collect(spec.Passwords([]string{"app", c.arg}, []string{c.variable}, func() []string { return []string{name} }))
		if !slices.Contains(got, "s3cret") {
			t.Errorf("%s%s%s: %q", c.arg, c.variable, c.file, got)
		}
	}
}
