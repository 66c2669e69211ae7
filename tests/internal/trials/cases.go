package trials

import (
	"encoding/json"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// SwallowingService accepts each order, and calls the endpoint for it. Only its first handler is wrong.
const SwallowingService = `import http.client, http.server, os

def charge(order):
    link = http.client.HTTPConnection(os.environ["ENDPOINT_URL"].split("/")[2], timeout=5)
    link.request("POST", "/charge", order)
    if link.getresponse().status != 200:
        raise OSError("not charged")

class Orders(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        order = self.rfile.read(int(self.headers["Content-Length"]))
        try:
            charge(order)
        except OSError:
            pass
        try:
            int(order)
        except ValueError:
            self.send_response(201)
            self.send_header("Content-Length", "0")
            self.end_headers()

http.server.HTTPServer(("", 8080), Orders).serve_forever()
`

// LossFlags give one run in which an early commit loses a record.
const LossFlags = "--out,invoices,--within,8s,--replicas,1,--faults,brief: 1s kill app-1 after commit for 0.2s"

// Confirmed returns the report of a loss with --confirm.
func Confirmed(t *testing.T, flags string) (r Report) {
	args := slices.Concat([]string{"try", "--in", "orders", "--json", "--artifacts", t.TempDir()}, strings.Split(flags, ","), []string{"--", App(t), testapp.Service, "commit-first"})
	code, stdout, stderr := Simrun(t, args...)
	if err := json.Unmarshal([]byte(stdout), &r); err != nil || code != cli.ExitFail || len(r.Confirmations) != 3 || r.Confirm != "" {
		t.Fatalf("exit code %d, %v:\n%s%s", code, err, stdout, stderr)
	}
	return r
}

// OrdersTrial returns a file whose service must call the endpoint for each request.
func OrdersTrial(command string) string {
	return `
services:
  app: {command: ` + command + `, port: 8080, replicas: 1}
load: {service: app, request: POST /orders, body: {id: "{{id}}"}}
promises:
  - at-least-once: {calls: /charge}`
}

// PostOrder is a script for bash that needs no other program.
const PostOrder = `exec 3<>/dev/tcp/127.0.0.1/8080 || exit 1
printf 'POST /orders HTTP/1.1\r\nHost: a\r\nAuthorization: t-a\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}' >&3
read -r -d '' response <&3
[[ $response =~ o[0-9]+ ]] && echo "acked $BASH_REMATCH"
`

// OrdersToInvoices is the end of a file whose services must lose no order.
const OrdersToInvoices = "\nload: {topic: orders}\npromises: [at-least-once: {topic: invoices}]\n"

// SmokeTest is a test of the shop, in which USER stands for the name of its user.
const SmokeTest = `#!/bin/sh
set -e
sleep 2
token=$(curl -fsS -X POST localhost:8080/users/USER)
curl -fsS localhost:8080/orders -H "Authorization: $token" -d '{}' > order
id=$(cut -d '"' -f 4 order)
echo "acked $id"
sleep 2
curl -fsS localhost:8080/orders/$id | grep true
`

// LossOfShop loses what the shop has accepted and not sent.
const LossOfShop = "brief: 0s kill app-1 before send for 1s"

// OrderSchema has the digit 2 right after the id, as the tag of its second field.
var OrderSchema = map[string]string{"order.proto": `syntax = "proto3"; message Order { string id = 1; string note = 6; }`}

// TryPod tries the service with releases. keys are further keys of that service.
func TryPod(t *testing.T, keys, promise string, flags ...string) (code int, output string) {
	trytest.NeedVirtualTime(t)
	text := "topics: {invoices: {}}\nload: {topic: orders}\npromises: [" + promise + "]\nservices:\n  app:\n    environment: {RELEASE: 2}\n    command: POD\n    " + keys
	return File(t, strings.ReplaceAll(text, "POD", App(t)+" "+testapp.Pod), nil, flags...)
}

// TryReacting tries the service that retries its calls.
func TryReacting(t *testing.T, service string, flags ...string) (code int, output string) {
	args := append([]string{"try", "-v", "--jobs=1", "--in", "orders", "--calls", "/charge", "--replicas", "1", "--artifacts", "", "--shrink-runs", "0", "--within", "2m", "--code", "off"}, flags...)
	return JSON(t, append(append(args, "--", App(t), testapp.Reacting), strings.Fields(service)...)...)
}

// passingService passes each order on to a URL, and tries again after an error. Only its handler for the status 502 is wrong.
const passingService = `import http.client, http.server, os, sys, time

def post(order):
    link = http.client.HTTPConnection((sys.argv[1:] or [os.environ["ENDPOINT_URL"]])[0].split("/")[2], timeout=5)
    link.request("POST", "/charge", order)
    status = link.getresponse().status
    if status >= 300:
        raise LookupError() if status == 502 else OSError()

class Orders(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        order = self.rfile.read(int(self.headers["Content-Length"]))
        while True:
            try:
                post(order)
                break
            except LookupError:
                break
            except OSError:
                time.sleep(0.5)
        self.send_response(201)
        self.send_header("Content-Length", "0")
        self.end_headers()

http.server.ThreadingHTTPServer(("", 8080 if sys.argv[1:] else 8090), Orders).serve_forever()
`

// TryPassingAt lets the shop call the bank at a host.
func TryPassingAt(t *testing.T, host, promise string, flags ...string) (code int, output string) {
	python := trytest.Must(exec.Command(suite.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())
	file := `
services:
  bank: {command: PYTHON app.py, port: 8090, replicas: 1}
  shop: {command: "PYTHON app.py http://` + host + `:8090", port: 8080, replicas: 1}
load: {service: shop, request: POST /orders, body: {id: "{{id}}"}}
promises:
  - ` + promise + `: {calls: /charge}`
	file = strings.ReplaceAll(file, "PYTHON", strings.TrimSpace(string(python)))
	return File(t, file, map[string]string{"app.py": passingService}, append(flags, "--shrink-runs", "0")...)
}

// FoundInWindow is the pattern for [trytest.ExpectJSON] of a failure that a kill in a crash window found. It matches the stored name.
const FoundInWindow = `runs: [{failed: true, situation: '~^\w+: kill in a window'}]`

// Repeating is a fault after which a consumer gets records again.
const Repeating = "brief: 1s kill app-1 before commit for 1s"

// FewKeys is a load whose records share keys.
const FewKeys = "load: {topic: orders, keys: 5}"

// ExpectWindow checks that a kill in a window finds a mistake that the service makes for one record, and that its faults replay it.
// want is a pattern for [trytest.ExpectJSON].
func ExpectWindow(t *testing.T, words, flags, faults, want string) {
	t.Helper()
	code, output := Service(t, flags+",--situations,quick,--shrink-runs,2,--faults,"+faults, "seldom "+words)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, want, FoundInWindow)
	r := Read(t, output)
	found := regexp.MustCompile(`--faults '([^']*)'`).FindStringSubmatch(r.Replay)
	if found == nil || r.Hash == "" {
		t.Fatal(r.Text)
	}
	code, output = Service(t, flags+",--faults,"+found[1], "seldom "+words)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "hash: '"+r.Hash+"'")
}

// AllInvoices is the promise that no order is lost.
const AllInvoices = "at-least-once: {topic: invoices}"
