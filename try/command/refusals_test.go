package command

import (
	"os/exec"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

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

func tryPassing(t *testing.T, promise string, flags ...string) (code int, output string) {
	return tryPassingAt(t, "bank-1", promise, flags...)
}

// tryPassingAt lets the shop call the bank at a host.
func tryPassingAt(t *testing.T, host, promise string, flags ...string) (code int, output string) {
	python := fatal(exec.Command(tier.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())
	file := `
services:
  bank: {command: PYTHON app.py, port: 8090, replicas: 1}
  shop: {command: "PYTHON app.py http://` + host + `:8090", port: 8080, replicas: 1}
load: {service: shop, request: POST /orders, body: {id: "{{id}}"}}
promises:
  - ` + promise + `: {calls: /charge}`
	file = strings.ReplaceAll(file, "PYTHON", strings.TrimSpace(string(python)))
	return tryFile(t, file, map[string]string{"app.py": passingService}, append(flags, "--shrink-runs", "0")...)
}

func TestACallBetweenServicesFailsBeforeOrAfterItsEffect(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	code, output := tryPassing(t, "once", "--faults", `brief: 1s refuse call "POST /charge" at bank-1 with 503 for 1s; 1s refuse call at shop-1 with 503 for 1s`)
	expect(t, code, output, cli.ExitPass, "of 2 given faults, 1 did not happen", "at shop-1 .* no such statement or call came")
	code, output = tryPassing(t, "once", "--faults", "brief: 1s refuse call-answer at bank-1 with 504 for 1s")
	expect(t, code, output, cli.ExitFail, "more than one effect")
	code, output = tryPassing(t, "at-least-once", "--faults", "brief: 1s refuse one-call at bank-1 with 502 for 2s")
	expect(t, code, output, cli.ExitFail, `fault: refuse "POST /charge" of shop-1 at bank-1 with 502`, "caught at app.py:17")
	code, output = tryPassing(t, "at-least-once", "--situations", "shop: POST /charge fails before the handler at app.py:17")
	expect(t, code, output, cli.ExitFail, "caught at app.py:17")
}

func TestACallThroughLocalhostIsRefused(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	for _, host := range []string{"127.0.0.1", "[::1]"} {
		code, output := tryPassingAt(t, host, "at-least-once", "--faults", "brief: 1s refuse one-call at bank-1 with 502 for 2s")
		expect(t, code, output, cli.ExitFail, `fault: refuse "POST /charge" of shop-1 at bank-1 with 502`)
	}
}

func TestAWrongRefusalSaysWhatIsRight(t *testing.T) {
	for fault, want := range map[string]string{
		"statement at bank-1 with dedlock": "write deadlock, timeout", "statement at n1 with any": "bank-1 or shop-1", "statement from shop-1 with any": `after "at"`,
		"call at bank-1 with 200": "from 400 to 599", `call "/x" at endpoint with 503`: "does not select", `produce "x" at n1 with any`: "have a text",
	} {
		code, output := tryPassing(t, "once", "--faults", "1s refuse "+fault+" for 1s")
		expect(t, code, output, cli.ExitUsage, want)
	}
}
