package command

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// With the argument podFlag the test binary is a service with releases and a health check.
const podFlag = "-pod"

func init() {
	if len(os.Args) > 1 && os.Args[1] == podFlag {
		inFile, _ := os.ReadFile("release")
		testService(os.Args[2:]).runPod(os.Getenv("RELEASE") + string(inFile))
		os.Exit(0)
	}
}

func (s testService) runPod(release string) {
	stored, _ := os.ReadFile("data/format")
	fmt.Printf("release %q finds the state of %q\n", release, stored)
	if s.is("strict") && len(stored) > 0 && string(stored) != release {
		log.Fatal("unknown format")
	}
	_ = os.WriteFile("data/format", []byte(release), 0o666)
	var busy atomic.Bool
	assigned := func(is bool) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(context.Context, *kgo.Client, map[string][]int32) { busy.Store(is) }
	}
	cl := fatal(kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.Balancers(kgo.RangeBalancer()),
		kgo.SessionTimeout(20*time.Second), kgo.OnPartitionsAssigned(assigned(true)), kgo.OnPartitionsRevoked(assigned(false))))
	defer cl.Close()
	go func() {
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if q.URL.Path == "/busy" && !busy.Load() || q.URL.Path == "/release-1" && release != "1" {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})))
	}()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, 20).Records()
		for _, order := range orders {
			value := fmt.Appendf(nil, `{"id":%q,"format":"v%s"}`, order.Key, release)
			fatal(0, cl.ProduceSync(context.Background(), &kgo.Record{Topic: "invoices", Key: order.Key, Value: value}).FirstErr())
		}
		_ = cl.CommitRecords(context.Background(), orders...)
	}
}

// tryPod tries the service app with further keys.
func tryPod(t *testing.T, keys, promise string, flags ...string) (code int, output string) {
	needVirtualTime(t)
	t.Parallel()
	text := "topics: {invoices: {}}\nload: {topic: orders}\npromises: [" + promise + "]\nservices:\n  app:\n    environment: {RELEASE: 2}\n    command: POD\n    " + keys
	return tryFile(t, strings.ReplaceAll(text, "POD", testBinary()+" "+podFlag), nil, flags...)
}

const allInvoices, fromRelease1 = "at-least-once: {topic: invoices}", "previous: {environment: {RELEASE: 1}}\n    "

func TestTryRunsTheNewReleaseOnTheStateOfThePreviousOne(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	code, stdout, stderr := simrun(t, "try", "--in", "orders", "--out", "invoices", "--artifacts", "", "--volume", "data", "-e", "RELEASE=2", "--previous", "RELEASE=1",
		"--faults", "none", "--", testBinary(), podFlag, "strict")
	expect(t, code, stdout+stderr, cli.ExitFail, "FAIL: rollout: .* app-1 does not get ready", "app-1 and app-2 began to run the previous release", "began to run the new release",
		`release "2" finds the state of "1"`, "--previous RELEASE=1")
}

// writeReleaseImage writes an image with the file /release, and with the libraries of the test binary.
func writeReleaseImage(t *testing.T, release string) {
	fatal(0, os.WriteFile("release", []byte(release), 0o644))
	libraries, _ := exec.Command("ldd", testBinary()).Output() // it fails for a static binary
	args := append([]string{"-chf-", "release"}, regexp.MustCompile(`/\S+\.so\S*`).FindAllString(string(libraries), -1)...)
	layer := static.NewLayer(fatal(exec.Command("tar", args...).Output()), types.OCIUncompressedLayer)
	base := fatal(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{Cmd: []string{"/app", podFlag}}}))
	fatal(0, fatal(layout.Write("image"+release, empty.Index)).AppendImage(fatal(mutate.AppendLayers(base, layer))))
	fatal(0, os.MkdirAll("folder"+release, 0o755))
	fatal(0, os.Rename("release", "folder"+release+"/release"))
}

func TestTryKeepsVolumesWhenTheImageOrTheFolderChanges(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Chdir(t.TempDir())
	t.Setenv("TRIAL_CACHE", t.TempDir())
	writeReleaseImage(t, "1")
	writeReleaseImage(t, "2")
	for _, keys := range []string{
		"image: 'oci:image2', previous: {image: 'oci:image1'}, volumes: [/data, '" + testBinary() + ":/app:ro']",
		"command: " + testBinary() + " " + podFlag + ", working_dir: folder2, previous: {working_dir: folder1}, volumes: [data]",
	} {
		fatal(0, os.WriteFile("trial.yaml", []byte("services: {app: {replicas: 1, livenessProbe: {httpGet: {port: 8080}}, "+keys+"}}\nload: {topic: orders}\npromises: ["+allInvoices+"]"), 0o644))
		code, stdout, stderr := simrun(t, "try", "--faults", "brief: 1s roll-back", "--keep-output", "--verify")
		output, _ := os.ReadFile("simrun-try/output.log")
		expect(t, code, stdout+stderr+string(output), 0, `"1" finds the state of ""`, `"2" finds the state of "1"`, `"1" finds the state of "2"`)
	}
}

func TestTryComparesWhatBothReleasesWriteAlike(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	code, output := tryPod(t, fromRelease1+"strategy: RollingUpdate\n    readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}", "same-result",
		"--faults", "brief: 1s roll-halfway app; 10s roll-forward")
	expect(t, code, output, 0, "PASS: same-result\n", "format", "only what both releases write alike")
}

func TestTryFindsAMigrationThatFails(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	code, output := tryPod(t, fromRelease1+"depends_on: {schema: {condition: service_completed_successfully}}\n  schema: {command: 'false', previous: {command: 'true'}}", allInvoices,
		"--faults", "brief: 1s roll-forward")
	expect(t, code, output, cli.ExitFail, "FAIL: rollout: it has not advanced since .* the job schema has failed")
}

func TestTryFindsAReleaseThatNeverGetsReady(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	code, output := tryPod(t, fromRelease1+"readinessProbe: {httpGet: {path: /release-1, port: 8080}}", allInvoices, "--faults", "none")
	expect(t, code, output, cli.ExitFail, "FAIL: rollout: ", "app-1 is not ready: it must pass its readiness probe; the last result: status 503")
}

func TestTryWarnsOfALivenessProbeThatFailsInARebalance(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	code, output := tryPod(t, "livenessProbe: {httpGet: {path: /busy, port: 8080}, periodSeconds: 4}", allInvoices, "--situations", "probes", "--shrink-runs", "0")
	expect(t, code, output, cli.ExitFail, `FAIL: watch-liveness: .*its liveness probe has failed 3 times in a row \(status 503\)`, "fault: kill app-", "during a long rebalance")
}

func TestTryCountsStopsByAProbeAsCrashes(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	code, output := tryPod(t, "replicas: 1\n    livenessProbe: {httpGet: {path: /release-1, port: 8080}}", allInvoices, "--faults", "none")
	expect(t, code, output, cli.ExitFail, "FAIL: no-crash-loop: app-1 has crashed 6 times", "app-1 ended: a stop, because its liveness probe has failed")
}

func TestAServiceWithAProbeTurnsOnThoseOfSpring(t *testing.T) {
	const probe = "readinessProbe: {exec: {command: [printenv, MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED]}}"
	code, output := tryPod(t, "replicas: 1\n    "+probe, allInvoices, "--faults", "none")
	expect(t, code, output, cli.ExitPass, "PASS")
}
