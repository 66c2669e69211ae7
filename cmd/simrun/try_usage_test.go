package main

import (
	"encoding/xml"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// anyProgram is the service of a command that must end before it starts any.
const anyProgram = "true"

// tryService runs simrun try with the arguments of trytest.ServiceArgs.
func tryService(t *testing.T, flags, words string) (code int, output string) {
	code, stdout, stderr := simrun(t, trytest.ServiceArgs(anyProgram, flags, words)...)
	return code, stdout + stderr
}

// tryFile runs simrun try with the arguments of trytest.FileArgs.
func tryFile(t *testing.T, text string, files map[string]string, flags ...string) (code int, output string) {
	code, stdout, stderr := simrun(t, trytest.FileArgs(t, anyProgram, text, files, flags...)...)
	return code, stdout + stderr
}

// junitErrors returns the messages of the errors in a JUnit file.
func junitErrors(t *testing.T, file string) string {
	var doc struct {
		Errors []struct {
			Message string `xml:"message,attr"`
		} `xml:"testsuite>testcase>error"`
	}
	if err := xml.Unmarshal(trytest.Must(os.ReadFile(file)), &doc); err != nil {
		t.Error(err)
	}
	return fmt.Sprint(doc.Errors)
}

func TestAUsageErrorReplacesTheJUnitFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "results.xml")
	for args, want := range map[string]string{
		"try --junit FILE --in orders":  "needs a command after",
		"try --junit FILE --rounds <&>": `--rounds "<&>"`,
	} {
		trytest.Must(0, os.WriteFile(file, []byte("an earlier pass"), 0o666))
		code, _, _ := simrun(t, strings.Fields(strings.Replace(args, "FILE", file, 1))...)
		trytest.Expect(t, code, junitErrors(t, file), cli.ExitUsage, "has no result", want)
	}
	code, _, stderr := simrun(t, "try", "--junit", filepath.Join(file, "below"), "--in", "orders", "--out", "invoices", "--", "sh")
	trytest.Expect(t, code, stderr, cli.ExitUsage, "--junit: ")
}

func TestTryRefusesAMountAsAVolume(t *testing.T) {
	code, output := tryService(t, "--out,invoices,--volume,.:/app", "")
	trytest.Expect(t, code, trytest.Unbroken(output), cli.ExitUsage, "name only the directory")
}

func TestDebuggingSaysWhatIsWrong(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	taken := trytest.Must(net.Listen("tcp", "127.0.0.1:0"))
	defer taken.Close()
	for flags, want := range map[string]string{
		"--debug=70000":            "give a port from 1 to 65535",
		"--debug 5005":             "write the port as --debug=5005",
		"--debug --at end":         "needs a time before the end",
		"--debug --on n1":          "which are app-1",
		"--debug --on app-1,app-2": "one machine at one point in time",
		"--debug --at 1s --shell":  "leave out --shell",
		"--debug --real-time":      "needs virtual time",
		fmt.Sprint("--debug=", taken.Addr().(*net.TCPAddr).Port): "give another port",
	} {
		args := "try --in orders --out invoices --replicas 1 --faults none " + flags
		code, _, stderr := simrun(t, append(strings.Fields(args), "--", anyProgram)...)
		trytest.Expect(t, code, trytest.Unbroken(stderr), cli.ExitUsage, want)
	}
}

func TestLookingSaysWhatIsWrong(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, c := range []struct{ flags, want string }{
		{"--exec,true", "needs a point in time"},
		{"--at,1s", "either --exec"},
		{"--at,12,--shell", "is not a point in time"},
		{"--at,1s,--shell", "one machine"},
		{"--at,1s,--shell,--on,n1", `app-1\s+and\s+app-2`},
		{"--at,1s,--exec,true,--faults,all", "replay line"},
		{"--at,1s,--exec,true,--real-time", "needs virtual time"},
	} {
		code, output := tryService(t, "--out,invoices,--faults,none,"+c.flags, "")
		trytest.Expect(t, code, output, cli.ExitUsage, c.want)
	}
}

func TestTheFlagsOfASearchNeedSituations(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for flags, want := range map[string]string{"--for 1m --rounds 2": "cannot be combined with --rounds or explicit faults", "--corpus c": "needs --for", "--for -1s": "above 0"} {
		code, output := tryService(t, "--calls,/charge,"+strings.ReplaceAll(flags, " ", ","), "")
		trytest.Expect(t, code, output, cli.ExitUsage, want)
	}
}

func TestAWrongRefusalSaysWhatIsRight(t *testing.T) {
	const file = `
services:
  bank: {command: SERVICE api, port: 8090, replicas: 1}
  shop: {command: SERVICE api, port: 8080, replicas: 1}
load: {service: shop, request: POST /orders, body: {id: "{{id}}"}}
promises: [once: {calls: /charge}]`
	for fault, want := range map[string]string{
		"statement at bank-1 with dedlock": "write deadlock, timeout", "statement at n1 with any": "bank-1 or shop-1", "statement from shop-1 with any": `after "at"`,
		"call at bank-1 with 200": "from 400 to 599", `call "/x" at endpoint with 503`: "cannot filter calls", `produce "x" at n1 with any`: "have a text",
	} {
		code, output := tryFile(t, file, nil, "--faults", "1s refuse "+fault+" for 1s")
		trytest.Expect(t, code, output, cli.ExitUsage, want)
	}
}

func TestTryRefusesWrongPromisesAboutResults(t *testing.T) {
	for promises, want := range map[string]string{
		"same-result, same-result":              "appears twice",
		"same-result: {ignor: a}":               "did you mean ignore",
		"same-result: {rows: ls}":               "belong together",
		"sum: {in: a}":                          "sum needs of: and in:",
		"count":                                 "count needs in:",
		"always: {that: true}":                  "always needs a condition",
		"always: value > 0":                     "unknown name value",
		"judge":                                 "judge needs a command",
		"once: {topic: a, where: amount > 0}":   "unknown name amount",
		"once: {ends: [{where: value.n == 1}]}": "ends needs a topic",
	} {
		code, output := tryFile(t, trytest.ResultFile("", "load: {topic: orders}", promises), nil)
		trytest.Expect(t, code, output, cli.ExitUsage, "trial.yaml:5", strings.ReplaceAll(want, " ", `\s+`))
	}
	code, output := tryFile(t, trytest.ResultFile("", "load: {topic: orders}", ""), nil, "--real-time")
	trytest.Expect(t, code, output, cli.ExitUsage, "same-result needs virtual time")
}

func TestTryRefusesWrongInput(t *testing.T) {
	const head = "services:\n  app:\n    command: SERVICE\n"
	const tail = "load: {topic: orders}\npromises: [once: {topic: invoices}]\n"
	for file, want := range map[string]string{
		"":                                                      "is empty",
		"services:\n\tapp: {}":                                  "trial.yaml:2: .*YAML requires spaces",
		head + "    replica: 3\n" + tail:                        `trial.yaml:4: a service has no field replica; did you mean replicas\?`,
		head + "    replicas: many\n" + tail:                    `trial.yaml:4: "many" is not a number from 1 to 240`,
		head + "    depends_on: [db]\n" + tail:                  `trial.yaml:4: there is no service "db"; the services are app`,
		head + "    depends_on: [app]\n" + tail:                 "depend on each other: app > app",
		head + "    volumes: [state.db]\n" + tail:               "must be a directory",
		head + "    environment: {A: {{broker}}}\n" + tail:      `no placeholder \{\{broker\}\} here; there are \{\{brokers\}\}`,
		head + "    command: x\n" + tail:                        "trial.yaml:4: command appears twice",
		head + "load: {topic: orders}\npromises: [twice]":       `trial.yaml:5: unknown guarantee "twice"; use at-least-once`,
		head + "load: {topic: orders}\npromises: [once]":        "trial.yaml:5: once needs exactly one kind of output",
		head + strings.Replace(tail, "orders", "a b", 1):        "trial.yaml:4: .*a b",
		head + strings.Replace(tail, "}", ", file: bad}", 1):    "bad:2: the line is not JSON",
		head + tail + "faults: crash":                           `trial.yaml:6: unknown fault kind "crash"`,
		head + tail + "faults: 1s kill ap-1 for 1s":             "trial.yaml:6: .*ap-1",
		head + tail + "kafka: {release: 4.5}":                   "must be 4.3 or 4.4",
		head + tail + "kafka: {config: {num.partitions: many}}": "num.partitions",
		"x-a: &a {<<: *a}\nservices: *a":                        "trial.yaml:1",
		"services: {app: {command: no-such-program}}\n" + tail:  `trial.yaml:1: there is no program "no-such-program" in PATH`,
	} {
		code, output := tryFile(t, file, map[string]string{"bad": "{}\n{oops\n"})
		trytest.Expect(t, code, trytest.Unbroken(output), cli.ExitUsage, want)
	}
	for args, want := range map[string]string{
		"--in orders --out invoices java":              "write -- before the command",
		"--in orders --out invoices":                   "--in needs a command after --",
		"--in orders --out orders -- sh":               "checks nothing",
		"--in orders --out invoices --by id -- sh":     "write key, value, header NAME or field PATH",
		"--in orders --out invoices --rounds -1 -- sh": "--rounds must be from 1",
	} {
		code, _, stderr := simrun(t, append([]string{"try"}, strings.Fields(args)...)...)
		trytest.Expect(t, code, trytest.Unbroken(stderr), cli.ExitUsage, want)
	}
}

func TestTryRefusesWrongFlags(t *testing.T) {
	trytest.NeedVirtualTime(t)
	const kill = "--faults,1s kill app-1 for 1s"
	for _, c := range []struct{ flags, want string }{
		{"--confirm", "--confirm needs a specific run"},
		{"--within,0s", "--within needs a time"},
		{kill + ",--replicas,1,--confirm,--at,1s,--shell", "leave out --at"},
		{"--group-config,share.delivery.count.limit=2", "write the group, a colon"},
		{"--group-config,g:share.delivery.count.limit=20", "group g: share.delivery.count.limit must be"},
		{"--group-config,g:errors.deadletterqueue.topic.name=dead", "dlq.dead"},
		{"--unless,pairs", `"pairs" is not a kind or family of single faults`},
		{"--situations,pears", `family "pears"; use quick, likely, all, replica-ends`},
		{"--situations,all," + kill, "scenarios bring their own faults"},
		{"--faults,1s refuse call at endpoint with 200 for 1s", "a status from 400 to 599"},
		{"--faults,brief: 0s start-alone app; 1s kill app-2 for 1s", "app-2"},
		{"--faults,brief: 1s refuse fetch from n1 with any for 1s", `use "at" for brokers`},
		{"--faults,brief: 1s refuse fetch of orders-9 from app-1 with any for 1s", "there is no partition orders-9"},
		{"--faults,1s deny write to n1 for 5s", "can lose a permission"},
	} {
		code, output := tryService(t, "--out,invoices,"+c.flags, "")
		trytest.Expect(t, code, trytest.Unbroken(output), cli.ExitUsage, c.want)
		if strings.Contains(output, "PASS") {
			t.Errorf("%s has a verdict:\n%s", c.flags, output)
		}
	}
}
