// As in Kafka, the colon after a drive would end the path of a placeholder.
//go:build !windows

package configfile

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func lookupEnv(name string) (string, bool) {
	value, ok := map[string]string{"APP_A": "hunter2", "APP_EMPTY": "", "APP_NESTED": "${env:APP_A}", "NOT_APP_A": "hunter2"}[name]
	return value, ok
}

func definitions(allowed string) map[string]string {
	return map[string]string{
		"config.providers": "env, file,dir,vault,none", "config.providers.vault.class": "my.Vault",
		"config.providers.env.class": kafkaPackage + "EnvVarConfigProvider", "config.providers.env.param.allowlist.pattern": "APP|APP_.*",
		"config.providers.file.class": kafkaPackage + "FileConfigProvider", "config.providers.file.param.allowed.paths": allowed,
		"config.providers.dir.class": kafkaPackage + "DirectoryConfigProvider", "config.providers.dir.param.allowed.paths": allowed,
	}
}

func TestPlaceholders(t *testing.T) {
	root := t.TempDir()
	for name, text := range map[string]string{
		"in/p": "\ufeffkey = ä\\\r\n  b\r\n", "in/text": "one\ntwo\n", "in/large": strings.Repeat("x", maxFile+1), "in2/p": "key=hunter2",
	} {
		path := filepath.Join(root, name)
		if os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
			t.Fatal("cannot write", path)
		}
	}
	if err := os.Symlink(root+"/in2/p", root+"/in/link"); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		`a="${env:APP_A}" b=${env:APP_EMPTY};`: `a="hunter2" b=;`,
		"${env:APP_NESTED}":                    "${env:APP_A}",
		"${other:x} ${1} $x":                   "${other:x} ${1} $x",
		"${file:ROOT/in/p:key}":                "äb",
		"${dir:ROOT/in:text}":                  "one\ntwo\n",
		"${env:APP_B}":                         "warning: is not set",
		"${env:NOT_APP_A}":                     "warning: allowlist.pattern",
		"${none:x}":                            "warning: config.providers.none.class is missing",
		"${file:ROOT/in/p:other}":              "warning: no such key",
		"${file:ROOT/in2/p:key}":               "warning: not in allowed.paths",
		"${file:ROOT/in/../in2/p:key}":         "warning: not in allowed.paths",
		"${file:ROOT/in/link:key}":             "warning: not in allowed.paths",
		"${dir:ROOT/in2:p}":                    "warning: not in allowed.paths",
		"${dir:ROOT/in:../in2/p}":              "warning: the name of a file in it",
		"${dir:ROOT/in:gone}":                  "warning: no such file",
		"${file:ROOT/in/gone:key}":             "error: open ",
		"${dir:ROOT/in:large}":                 "error: more than",
		"${env:APP_A:default}":                 "error: takes no path",
		"${vault:x}":                           "error: cannot load",
	} {
		text = strings.ReplaceAll(text, "ROOT", root)
		set := map[string]string{"x": text}
		warnings, err := Resolve(lookupEnv, definitions(root+"/in"), set)
		var ok bool
		switch kind, part, _ := strings.Cut(want, ": "); kind {
		case "warning":
			ok = err == nil && set["x"] == text && len(warnings) == 1 && strings.Contains(warnings[0], part)
		case "error":
			ok = err != nil && strings.Contains(err.Error(), part)
		default:
			ok = err == nil && len(warnings) == 0 && set["x"] == want
		}
		if !ok || strings.Contains(fmt.Sprint(warnings, err), "hunter2") {
			t.Errorf("%s: %q, %q, %v; want %q", text, set["x"], warnings, err, want)
		}
	}
}

func TestOnlyValuesInEffectAreResolvedAndOnlyOnce(t *testing.T) {
	file, flags := definitions(""), map[string]string{"b": "${env:APP_A}"}
	file["a"], file["b"] = "${env:APP_NESTED}", "${vault:x}"
	for range 2 {
		_, err := Resolve(lookupEnv, file, flags)
		if err != nil || !maps.Equal(file, map[string]string{"a": "${env:APP_A}", "b": "${vault:x}"}) || flags["b"] != "hunter2" {
			t.Errorf("%v, %v, %v", file, flags, err)
		}
	}
}

func TestInvalidAllowLists(t *testing.T) {
	pattern := definitions("")
	pattern["config.providers.env.param.allowlist.pattern"] = "("
	for _, set := range []map[string]string{definitions("relative"), definitions(filepath.Join(t.TempDir(), "gone")), pattern} {
		if _, err := Resolve(lookupEnv, set); err == nil || !strings.Contains(err.Error(), ".param.allow") {
			t.Errorf("error: %v", err)
		}
	}
}
