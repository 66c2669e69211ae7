package files

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/sim/linux"
	"trial/sim/service/spec"
)

const loadAndPromise = "load: {topic: orders}\npromises: [once: {topic: invoices}]\n"

// readTrial reads a file in a folder with further files, which are given as names and contents.
func readTrial(t *testing.T, text string, files ...string) (*spec.Spec, error) {
	t.Helper()
	dir := t.TempDir()
	for pair := range slices.Chunk(append(files, "trial.yaml", text), 2) {
		name := filepath.Join(dir, pair[0])
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(pair[1]), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return spec.ReadFile(filepath.Join(dir, "trial.yaml"))
}

// withService returns a file in which the keys of the service app begin in line 3.
func withService(keys string) string {
	return "services:\n  app:\n    " + strings.ReplaceAll(keys, "\n", "\n    ") + "\n" + loadAndPromise
}

func readService(t *testing.T, keys string, files ...string) (*spec.Service, []string) {
	t.Helper()
	s, err := readTrial(t, withService(keys), files...)
	if err != nil {
		t.Fatalf("%s: %v", keys, err)
	}
	return s.Services[0], s.Notes
}

// completeTrial completes a file whose commands are SELF, a program that exists.
func completeTrial(t *testing.T, services string, files ...string) (*spec.Spec, error) {
	t.Helper()
	self, _ := os.Executable()
	s, err := readTrial(t, "services:\n"+strings.ReplaceAll(services, "SELF", "['"+self+"']")+"\n"+loadAndPromise, files...)
	if err != nil {
		return nil, err
	}
	return s, s.Complete()
}

func TestCommandsMeanWhatTheyMeanInCompose(t *testing.T) {
	t.Setenv("WHO", "alice")
	t.Setenv("TWO", "a b")
	t.Setenv("URL", "jdbc:x?a=1&b=(2)")
	for keys, want := range map[string][]string{
		`command: app --who ${WHO} $WHO "$TWO" $TWO`:           {"app", "--who", "alice", "alice", "a b", "a", "b"},
		`command: app '$WHO' $$WHO 5$ $1`:                      {"app", "alice", "$WHO", "5$", "$1"},
		`command: [app, "${WHO}", $TWO, $$WHO, "a && b"]`:      {"app", "alice", "a b", "$WHO", "a && b"},
		`command: java -cp lib/* Main a?b $URL`:                {"java", "-cp", "lib/*", "Main", "a?b", "jdbc:x?a=1&b=(2)"},
		`command: sh -c "a $$(date) && b $(date) | c"`:         {"sh", "-c", "a $(date) && b $(date) | c"},
		`command: app "${FROM_FILE}" ${NO:-{{ brokers }}}`:     {"app", "it's", "{{brokers}}"},
		`command: app ${WHO:-{{brokers}}}`:                     {"app", "alice"},
		"command: |\n  app\n  --one 1 \\\n  2\n  --three":      {"app", "--one", "1", "2", "--three"},
		"command: |\n  bash -c '\n  a\n  b'":                   {"bash", "-c", "\na\nb"},
		"entrypoint: env -i\ncommand: A=b app":                 {"env", "-i", "A=b", "app"},
		"entrypoint: [sh, -c]\ncommand: ['a; b']":              {"sh", "-c", "a; b"},
		"entrypoint: []\ncommand: app":                         {"app"},
		"entrypoint: app $WHO\ncommand:":                       {"app", "alice"},
		"command: app ${PORT:-1} $ENDPOINT_URL/x\nport: 80":    {"app", "{{$PORT}}", "{{$ENDPOINT_URL}}/x"},
		"command: app ${SERVER_PORT:-1} $KAFKA_BROKERS $PWD/x": {"app", "1", "{{$KAFKA_BROKERS}}", "{{$PWD}}/x"},
	} {
		if s, notes := readService(t, keys, ".env", `FROM_FILE="it's"`); !slices.Equal(s.Command, want) || len(notes) > 0 {
			t.Errorf("%s\ngives %q and %q, want %q", keys, s.Command, notes, want)
		}
	}
	p := new(spec.Spec).Program(&spec.Service{}, nil, false, func(*linux.Machine) []string { return []string{"PORT_2=1", "PORT=80"} })
	if got := p.Arguments(nil, []string{"-p{{$PORT}}", "{{$WHO}}"}); !slices.Equal(got, []string{"-p80", "alice"}) {
		t.Errorf("the machine gets %q", got)
	}
}

func TestAScriptGivesItsProcessToItsLastCommand(t *testing.T) {
	const stays = " # the shell stays"
	for script, want := range map[string]string{
		"cd x && app $X":                          "cd x && exec app $X",
		"A=b app > log 2>&1":                      "A=b exec app > log 2>&1",
		`exec "$PYTHON" *.py`:                     `exec "$PYTHON" *.py`,
		"init || true\napp # serves":              "init || true\nexec app # serves",
		"# a comment\napp":                        "# a comment\nexec app",
		"app --host $(hostname)":                  "exec app --host $(hostname)",
		"~/bin/app":                               "exec ~/bin/app",
		"echo $$ $$A $${B} > f; app $$(date)":     "echo $$ $A ${B} > f; exec app $(date)",
		"if a; then b; elif c; then d; else e;fi": "if a; then exec b; elif c; then exec d; else exec e;fi",
		"app <<END\nx; y\nEND":                    "exec app <<END\nx; y\nEND",
		"a; exit 3":                               "a; exit 3",
		"trap clean EXIT; app":                    "trap clean EXIT; app",
		"a; app $FROM_FILE":                       `[ "${FROM_FILE+set}" ] || FROM_FILE='a b'; a; exec app $FROM_FILE`,
		"app | tee log":                           "app | tee log" + stays,
		"app & wait":                              "app & wait" + stays,
		"while :; do app; done":                   "while :; do app; done" + stays,
		"f() { app; }; f":                         "f() { app; }; f" + stays,
	} {
		s, _ := readService(t, "command: |\n  "+strings.ReplaceAll(script, "\n", "\n  "), ".env", "FROM_FILE=a b\nUNUSED=1")
		all := spec.Spec{Services: []*spec.Service{s}}
		all.NoteShells()
		if want, stays := strings.CutSuffix(want, stays); !slices.Equal(s.Command, []string{"sh", "-c", want}) || (all.Notes != nil) != stays {
			t.Errorf("%s\ngives %q, with the notes %q", script, s.Command, all.Notes)
		}
	}
}

func TestVariablesMeanWhatTheyMeanInCompose(t *testing.T) {
	t.Setenv("WHO", "alice")
	t.Setenv("EMPTY", "")
	files := []string{
		".env", "\ufeffWHO=hidden\r\nexport DOT=\"dot $WHO\" # a comment\r\nSIZE=3",
		"a.env", "A=1\nB=${WHO}-${DOT}\nC='$A'\nGONE=1\nDOT",
		"b.env", "A=2\nD=$B",
		"raw.env", "# a comment\nR=\"$A\" # stays\n",
	}
	for keys, want := range map[string]string{
		"environment:\n  A: $WHO ${DOT} $$WHO\n  B: ${NO:-${WHO}} ${WHO:+yes}${NO+no} ${WHO:?}": "A=alice dot alice $WHO|B=alice yes alice",
		"environment:\n  A: (${EMPTY-d}) (${EMPTY:-d}) (${EMPTY+d}) (${EMPTY?})":                "A=() (d) (d) ()",
		"environment: {WHO: , DOT: , NO: , E: '', N: 1.50, T: true}":                            "DOT=dot alice|E=|N=1.50|T=true|WHO=alice",
		"environment: [WHO, NO, E=, 'A=$WHO=1', B=$$WHO]":                                       "A=alice=1|B=$WHO|E=|WHO=alice",
		"env_file: a.env": "A=1|B=alice-dot alice|C=$A|DOT=dot alice|GONE=1",
		"environment: {C: own, GONE: }\nenv_file: [a.env, {path: b.env}]":           "A=2|B=alice-dot alice|C=own|D=alice-dot alice|DOT=dot alice",
		"env_file: [{path: no.env, required: false}, {path: raw.env, format: raw}]": `R="$A" # stays`,
	} {
		if s, notes := readService(t, keys, files...); strings.Join(s.Env, "|") != want || len(notes) > 0 {
			t.Errorf("%s\ngives %q and %q, want %s", keys, s.Env, notes, want)
		}
	}
	if s, _ := readService(t, "replicas: $SIZE\nfaults: ${FAULTS:-false}", files...); s.Replicas != 3 || !s.Spared {
		t.Errorf("%+v", s)
	}
}

func TestDataAndPatternsHaveNoVariables(t *testing.T) {
	s, err := readTrial(t, `
services: {app: {command: app, ready: {line: "^up$$", command: [check, $A]}}}
load: {topic: "${TOPIC:-orders}", value: {cost: $A}, headers: {h: "${"}}
promises: [once: {lines: '(\S+)$A'}, once: {rows: "awk '{print $A}' f"}]`, ".env/bin/python", "a virtual environment")
	if err != nil {
		t.Fatal(err)
	}
	l, v := s.Loads[0], s.Services[0]
	got := []string{v.ReadyLine.String(), v.ReadyCommand[1], l.Topic, l.Value, l.Headers["h"], s.Promises[0].Lines.String(), s.Promises[1].Rows[1]}
	if want := []string{"^up$$", "$A", "orders", `{"cost":"$A"}`, "${", `(\S+)$A`, "{print $A}"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestSurprisesOfComposeGetANote(t *testing.T) {
	for keys, want := range map[string]string{
		"command: app $NO":                        `trial.yaml:3: \$NO is empty, because it is neither`,
		"command: app $OWN\nenvironment: [OWN=1]": `trial.yaml:3: \$OWN is empty, .* \$\$OWN`,
		"command: java -jar target/*.jar":         `trial.yaml:3: target/\*.jar is not expanded`,
	} {
		if _, notes := readService(t, keys, "target/app.jar", ""); len(notes) != 1 || !regexp.MustCompile(want).MatchString(notes[0]) {
			t.Errorf("%s: %q", keys, notes)
		}
	}
}

func TestHealthChecksRestartsSignalsAndVolumesAreRead(t *testing.T) {
	for test, want := range map[string][]string{
		"test: ping $$A || exit 1":       {"sh", "-c", "ping $A || exit 1"},
		"test: [CMD-SHELL, ping $$A]":    {"sh", "-c", "ping $A"},
		"test: [CMD, ping, $HOSTNAME]":   {"ping", "{{$HOSTNAME}}"},
		"test: [NONE]":                   nil,
		"disable: true":                  nil,
		"disable: true, test: ping":      nil,
		"test: ping, disable: ${NO:-no}": {"sh", "-c", "ping"},
	} {
		if s, _ := readService(t, "healthcheck:\n  "+regexp.MustCompile(`, (\w+:)`).ReplaceAllString(test, "\n  $1")); !slices.Equal(s.HealthCommand, want) {
			t.Errorf("%s: %q", test, s.HealthCommand)
		}
	}
	s, _ := readService(t, `healthcheck: {test: ping, interval: 1m30s, timeout: 500ms, retries: 5, start_period: 0s, start_interval: 2s}
restart: on-failure:3
stop_signal: INT
volumes: [data, /var/a, "name:/var/b:rw", "./new:/var/c", ./conf:conf:ro, ./conf:conf, {type: volume, source: other, target: /var/d}]`, "conf/a", "")
	if want := (linux.HealthCheck{Interval: 90 * time.Second, Timeout: time.Second / 2, Retries: 5, StartInterval: 2 * time.Second}); s.Health != want {
		t.Errorf("%+v", s.Health)
	}
	if s.Restart != linux.OnFailure || s.MostRestarts != 3 || s.StopSignal.Number != syscall.SIGINT || strings.Join(s.Volumes, " ") != "data /var/a /var/b /var/c conf /var/d" {
		t.Errorf("%+v", s)
	}
	for text, want := range map[string]linux.Restart{"no": linux.Never, `"no"`: linux.Never, "unless-stopped": linux.Always, "on-failure": linux.OnFailure} {
		if s, _ := readService(t, "restart: "+text); s.Restart != want || s.MostRestarts != 0 {
			t.Errorf("%s: %q", text, s.Restart)
		}
	}
}

func TestWrongKeysOfAServiceNameTheirLine(t *testing.T) {
	for keys, want := range map[string]string{
		"command: app ${NO:?name the shop}":    "3: required variable NO is missing a value: name the shop; set it",
		"port: 1\nenvironment:\n  A: ${B":      `5: invalid variable reference after \$\{`,
		"command: app 'open":                   "3: the command has an unclosed quote",
		"command: app http://x/?a=1&b=2":       "3: an & would end the command",
		"entrypoint: sh -c\ncommand: a && b":   "4: entrypoint and command are combined without a shell",
		"env_file: no.env":                     "3: the env_file no.env does not exist",
		"env_file: bad.env":                    `3: .*bad.env:2: unterminated quoted value; write`,
		"environment:\n  - A=b: c":             "4: the variable A has a colon",
		"healthcheck: {test: [ping]}":          "3: a healthcheck test is a shell command, or a list that begins with CMD",
		"healthcheck: {interval: 1s}":          "3: the healthcheck has no test",
		"healthcheck: {test: a, interval: 10}": `3: "10" is not a duration`,
		"restart: always:3":                    "3: .* on-failure:3",
		"restart: on-failure:x":                "3: .* on-failure:3",
		"stop_signal: SIGNOPE":                 `3: this system has no signal "SIGNOPE"`,
		"depends_on: {db: {condition: up}}":    `3: "up" is not valid here; write service_started`,
		"volumes: ['.:/app']":                  "3: Trial cannot mount . at /app",
		"volumes: ['./bad.env:/etc/a:ro']":     "3: Trial cannot mount ./bad.env at /etc/a",
		"volumes: ['name:/data:ro']":           "3: the volume /data would stay empty",
		"volumes: [{type: tmpfs, target: /t}]": `3: "tmpfs" is not valid here`,
	} {
		_, err := readTrial(t, withService(keys), "bad.env", "A=1\nPASSWORD=\"hunter2\n")
		if err == nil || !regexp.MustCompile("trial.yaml:"+want).MatchString(err.Error()) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", keys, err)
		}
	}
	if _, err := readTrial(t, withService("command: app"), ".env", "[other tool]!"); err != nil {
		t.Errorf("a file without variables needs .env: %v", err)
	}
	if _, err := readTrial(t, withService("command: app $NO"), ".env", "[other tool]!"); err == nil || !strings.Contains(err.Error(), ".env:1: unexpected character") {
		t.Errorf("a wrong .env: %v", err)
	}
}

func TestConditionsDecideWhatIsAJob(t *testing.T) {
	for _, c := range []struct {
		db, condition string
		job           bool
		restart       linux.Restart
		waitsFor      linux.Condition
	}{
		{"", "", false, linux.Always, linux.IsReady},
		{"restart: no", "", true, linux.Never, linux.IsReady},
		{"", "condition: service_completed_successfully", true, linux.Never, linux.HasSucceeded},
		{"restart: on-failure", "condition: service_completed_successfully", true, linux.OnFailure, linux.HasSucceeded},
		{"restart: no", "condition: service_started", false, linux.Never, linux.HasStarted},
		{"restart: no, port: 1", "condition: service_healthy", false, linux.Never, linux.IsReady},
		{"restart: no, healthcheck: {test: ping}", "condition: service_healthy, restart: true", false, linux.Never, linux.IsHealthy},
	} {
		s, err := completeTrial(t, "  app: {command: SELF, depends_on: {db: {"+c.condition+"}, absent: {required: false}}}\n  db: {command: SELF, "+c.db+"}")
		if err != nil {
			t.Fatal(err)
		}
		db, needs := s.Services[0], s.Services[1].DependsOn
		if db.Job != c.job || db.Spared != c.job || db.Restart != c.restart || db.Replicas != 1 || len(needs) != 1 || needs[0].Condition != c.waitsFor {
			t.Errorf("%+v gives %+v and %+v", c, db, needs)
		}
	}
	const app = "  app: {command: SELF, volumes: ['data:/a'], depends_on: {db: {condition: service_"
	for services, want := range map[string]string{
		app + "healthy}}}\n  db: {command: SELF}":                                  "trial.yaml:2: db cannot become healthy",
		app + "completed_successfully}}}\n  db: {command: SELF, restart: always}":  "trial.yaml:2: db never completes",
		app + "started}}}\n  db: {command: SELF, volumes: ['data:/b']}":            "trial.yaml:3: the services app and db cannot share the volume data",
		app + "started}}}\n  db: {command: SELF, healthcheck: {test: [CMD, n0n]}}": `trial.yaml:3: there is no program "n0n"`,
	} {
		if _, err := completeTrial(t, services); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", services, err)
		}
	}
}

func TestIndentedLinesContinueACommand(t *testing.T) {
	s, _ := readService(t, "command: >\n  app run\n    config.yml\n    --mode safe")
	if want := []string{"app", "run", "config.yml", "--mode", "safe"}; !slices.Equal(s.Command, want) {
		t.Errorf("%q, want %q", s.Command, want)
	}
}

func TestAFileHasOneDocument(t *testing.T) {
	for text, want := range map[string]string{
		"---\n" + withService("command: app") + "---\n": "<nil>", "a: 1\n---\nb: 2\n": "trial.yaml:3: a second document", "---\n# nothing\n": "trial.yaml is empty",
	} {
		if _, err := readTrial(t, text); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestAnUnsetVariableInAFileGetsANoteWithoutItsName(t *testing.T) {
	_, notes := readService(t, "env_file: a.env", "a.env", "A=1\nB=$A\nWORD=ab$cdef\nQUOTED='x$y'\n")
	if len(notes) != 1 || !strings.Contains(notes[0], "a.env:3: ") || strings.Contains(notes[0], "cdef") {
		t.Errorf("%q", notes)
	}
}
