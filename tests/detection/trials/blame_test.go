package trials_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

const skippingService = `require("http").createServer((request, response) => request.on("data", async (order) => {
  if (order.includes("7")) {
    return response.end();
  }
  require("http").request(process.env.ENDPOINT_URL + "/charge", { method: "POST" }, (reply) => reply.pipe(response)).end(order);
})).listen(8080);
`

func TestAFailureShowsWhereItsRecordLeftTheUsualPath(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	python := strings.TrimSpace(string(trytest.Must(exec.Command(suite.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())))
	files := map[string]string{"app.js": skippingService,
		"app.py": strings.Replace(trials.SwallowingService, "def charge(order):\n", "def charge(order):\n    if b'7' in order:\n        return\n", 1)}
	const places = "inCode: [{code: line-for-record, places: [{role: unusual, file: '~%s$', line: %d}, {role: condition, file: '~%[1]s$', line: %[3]d}]}]"
	for command, want := range map[string]string{python + " app.py": fmt.Sprintf(places, "app.py", 5, 4), suite.Tool(t, "node") + " app.js": fmt.Sprintf(places, "app.js", 3, 2)} {
		code, output := trials.File(t, trials.OrdersTrial(command), files, "--faults", "none")
		trytest.ExpectJSON(t, code, output, cli.ExitFail, want)
	}
}
