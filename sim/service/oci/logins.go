package oci

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

// logins has the credentials of Docker, and then those of Podman. The default keychain reads Podman's only if Docker has no file.
var logins = authn.NewMultiKeychain(authn.DefaultKeychain, podmanLogins{})

// podmanLogins has the credentials that podman login has written to files.
type podmanLogins struct{}

func (podmanLogins) files() []string {
	home, _ := os.UserHomeDir()
	session := fmt.Sprintf("/run/containers/%d/auth.json", os.Getuid())
	if dir := os.Getenv("XDG_RUNTIME_DIR"); dir != "" {
		session = filepath.Join(dir, "containers", "auth.json")
	}
	configs := cmp.Or(os.Getenv("XDG_CONFIG_HOME"), filepath.Join(home, ".config"))
	return []string{os.Getenv("REGISTRY_AUTH_FILE"), session, filepath.Join(configs, "containers", "auth.json")}
}

// Resolve implements authn.Keychain. A login is for a repository, a namespace or a registry, and the longest one applies.
func (p podmanLogins) Resolve(target authn.Resource) (authn.Authenticator, error) {
	repository := target.String()
	if rest, ok := strings.CutPrefix(repository, name.DefaultRegistry+"/"); ok {
		repository = "docker.io/" + rest
	}
	for _, file := range p.files() {
		var content struct{ Auths map[string]authn.AuthConfig }
		_ = json.Unmarshal(firstFile(file), &content) // a damaged file must not hinder the pull of a public image
		for key := repository; key != "."; key = path.Dir(key) {
			if login := content.Auths[key]; login != (authn.AuthConfig{}) {
				return authn.FromConfig(login), nil
			}
		}
	}
	return authn.Anonymous, nil
}
