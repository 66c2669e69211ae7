package command

import (
	"os/exec"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// swallowingService accepts each order, and calls the endpoint for it. Only its first handler is wrong.
const swallowingService = `import http.client, http.server, os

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

func TestAFailureNamesTheHandlerThatSwallowedItsRecord(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	python := fatal(exec.Command(tier.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())
	file := ordersTrial(strings.TrimSpace(string(python)) + " app.py")
	code, output := tryFile(t, file, map[string]string{"app.py": swallowingService}, "--shrink-runs", "0", "--faults", "brief: 1s refuse call at endpoint with 503 for 1s")
	expect(t, code, output, cli.ExitFail, `right: app-1 should have tried again`, `code: at \S+ app-1 caught OSError, and did not try the record again \(not charged\)\n`+
		`    caught at app.py:14 in Orders.do_POST: except OSError:\n    raised at app.py:7 in charge: raise OSError\("not charged"\)\n      called from app.py:13`)
	if strings.Contains(output, "not known") || strings.Contains(output, "ValueError") {
		t.Errorf("the report has a doubt or a harmless handler:\n%s", output)
	}
}

const skippingService = `require("http").createServer((request, response) => request.on("data", async (order) => {
  if (order.includes("7")) {
    return response.end();
  }
  require("http").request(process.env.ENDPOINT_URL + "/charge", { method: "POST" }, (reply) => reply.pipe(response)).end(order);
})).listen(8080);
`

func TestAFailureShowsWhereItsRecordLeftTheUsualPath(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	python := strings.TrimSpace(string(fatal(exec.Command(tier.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())))
	files := map[string]string{"app.js": skippingService,
		"app.py": strings.Replace(swallowingService, "def charge(order):\n", "def charge(order):\n    if b'7' in order:\n        return\n", 1)}
	for command, want := range map[string]string{python + " app.py": "app.py:5 .* because of app.py:4", tier.Tool(t, "node") + " app.js": "app.js:3 .* because of app.js:2"} {
		code, output := tryFile(t, ordersTrial(command), files, "--faults", "none")
		expect(t, code, output, cli.ExitFail, "this line ran for it, and for no healthy record\n    "+want)
	}
}
