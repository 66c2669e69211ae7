// Package hunts shows that the API server of Kubernetes accepts the Jobs of simrun hunt --manifest. Run it after a change of
// cmd/simrun/internal/hunt/testdata, whose manifests a unit test keeps up to date.
package hunts

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/tests/internal/suite"
)

func freePort(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return fmt.Sprint(l.Addr().(*net.TCPAddr).Port)
}

// startServer runs a program until the test ends.
func startServer(t *testing.T, dir, name string, args ...string) {
	var output bytes.Buffer
	cmd := exec.CommandContext(t.Context(), suite.Tool(t, name), args...)
	cmd.Dir, cmd.Stderr = dir, &output
	err := cmd.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("%s: %s", name, output.Bytes()[max(output.Len()-2000, 0):])
		}
	})
}

// startKubernetes returns a function that creates an object. Its error has the refusal or the warnings of the API server.
func startKubernetes(t *testing.T) (create func(path, object string) error) {
	dir, etcd, port := t.TempDir(), "http://127.0.0.1:"+freePort(t), freePort(t)
	_ = os.WriteFile(filepath.Join(dir, "tokens"), []byte("token,admin,1,system:masters\n"), 0o600)
	startServer(t, dir, "etcd", "--listen-client-urls="+etcd, "--advertise-client-urls="+etcd, "--listen-peer-urls=http://127.0.0.1:"+freePort(t))
	startServer(t, dir, "kube-apiserver", "--etcd-servers="+etcd, "--bind-address=127.0.0.1", "--secure-port="+port, "--cert-dir=.",
		"--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--token-auth-file=tokens", "--service-account-issuer=test",
		"--service-account-key-file=apiserver.key", "--service-account-signing-key-file=apiserver.key")
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	return func(path, object string) error {
		request, _ := http.NewRequest("POST", "https://127.0.0.1:"+port+path+"?fieldValidation=Strict", strings.NewReader(object))
		request.Header = http.Header{"Authorization": {"Bearer token"}, "Content-Type": {"application/yaml"}}
		response, err := client.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if body, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusCreated || response.Header["Warning"] != nil {
			return fmt.Errorf("%s %q %s", response.Status, response.Header["Warning"], body)
		}
		return nil
	}
}

func TestKubernetesAcceptsTheManifests(t *testing.T) {
	const namespace = "apiVersion: v1\nkind: Namespace\nmetadata: {name: hunts, labels: {pod-security.kubernetes.io/warn: restricted}}"
	const jobs = "/apis/batch/v1/namespaces/hunts/jobs"
	create := startKubernetes(t)
	for begun := time.Now(); ; time.Sleep(time.Second) {
		err := create("/api/v1/namespaces", namespace)
		if err == nil {
			break
		} else if time.Since(begun) > time.Minute {
			t.Fatal(err)
		}
	}
	var text []byte
	for _, name := range []string{"smallest", "largest", "services"} {
		var err error
		text, err = os.ReadFile(suite.Path("cmd/simrun/internal/hunt/testdata", name+".yaml"))
		if err == nil {
			err = create(jobs, string(text))
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for right, wrong := range map[string]string{"readOnly:": "readonly:", "runAsNonRoot: true": "runAsNonRoot: false"} {
		err := create(jobs, strings.Replace(string(text), right, wrong, 1))
		if err == nil {
			t.Errorf("the server also accepts %s", wrong)
		}
	}
}
