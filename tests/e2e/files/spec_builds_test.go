//go:build linux && (amd64 || arm64)

package files

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"trial/sim/linux/supervisor"
	"trial/sim/service/spec"
)

// readShop reads a project in the folder shop.
func readShop(t *testing.T, text string) (*spec.Spec, error) {
	dir := t.TempDir() + "/shop"
	_ = os.Mkdir(dir, 0o700)
	_ = os.WriteFile(dir+"/.env", []byte("WORD=sesame\nSHORT=abc"), 0o600)
	_ = os.WriteFile(dir+"/compose.yaml", []byte(text+`
secrets: {word: {environment: WORD}, short: {environment: SHORT}, unset: {environment: NOT_SET}}
configs: {settings: {content: "a=$$b"}}
x-trial: {load: [topic: a]}`), 0o600)
	return spec.ReadProject(dir + "/compose.yaml")
}

func TestABuildHasWhatItsKeysName(t *testing.T) {
	serveImage(t)
	s, err := readShop(t, `services:
  app: {build: {secrets: [word], additional_contexts: {b: "service:base"}}, depends_on: [plain]}
  base: {build: {target: base}, profiles: [build]}
  plain: {build: {cache_to: [type=gha]}}
  worker: {image: shop-app}`)
	if err != nil {
		t.Fatal(err)
	}
	m := s.Service("app").Container.Build.More
	if got := fmt.Sprintln(m.Sources["word"].Content, m.Services["base"].Target, m.Tags); got != "sesame base [shop-app]\n" {
		t.Error(got)
	}
	_, err = s.PinImages(t.Context()) // it stops at the first build
	if plain := s.Service("plain").Container.Build; !strings.Contains(fmt.Sprint(err), "cannot build service plain") || plain.More != nil {
		t.Errorf("%v: %+v", err, plain)
	}
	_, err = readShop(t, `services: {app: {build: {additional_contexts: {b: "service:app"}}}}`)
	if !strings.Contains(fmt.Sprint(err), "depends on its own image") {
		t.Error(err)
	}
}

func TestConfigsAndSecretsNeedNoFile(t *testing.T) {
	serveImage(t)
	complete := func(keys string) (*spec.Spec, error) {
		s, err := readShop(t, "services: {app: {image: shop, x-trial: {user: '8'}, "+keys+"}}")
		if err != nil {
			t.Fatal(err)
		}
		return s, s.Complete()
	}
	s, err := complete("secrets: [{source: word, uid: '8', mode: 0o400}], configs: [settings]")
	if err != nil {
		t.Fatal(err)
	}
	want := []supervisor.Text{{Target: "/run/secrets/word", Content: "sesame", Mode: 0o400, UID: 8}, {Target: "/settings", Content: "a=$b", Mode: 0o444}}
	if got := s.Services[0].Container.Root.Texts; !slices.Equal(got, want) {
		t.Error(got)
	}
	if sums := s.RecordVariables(2); s.Hide("open sesame") != "open [hidden WORD]" || sums["WORD"] != spec.NotRecorded || sums["SHORT"] != spec.NotRecorded {
		t.Error(s.Hide("open sesame"), sums)
	}
	for keys, want := range map[string]string{"secrets: [unset]": "needs the variable NOT_SET", "configs: [{source: settings, uid: eve}]": "must be numbers"} {
		_, err = complete(keys)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", keys, err)
		}
	}
}
