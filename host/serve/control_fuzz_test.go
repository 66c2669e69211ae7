package serve

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// FuzzControl sends bodies and queries to the control API of a cluster in which no fault can begin. Every response is
// JSON, and a schedule that is accepted can be printed and read again.
func FuzzControl(f *testing.F) {
	for _, seed := range []string{
		`{"api": "Produce", "topic": "t", "partitions": [0], "brokers": [1], "error": "NOT_LEADER_OR_FOLLOWER", "times": 2}`,
		`{"api": "Heartbeat", "group": "g", "client": "c", "delay": "300ms", "throttle": "1s", "probability": 0.5, "seed": "0x7"}`,
		`{"schedule": "kill leader of t-0 for 3s\n2s restart 2"}`, `{"seed": 7, "duration": "5s", "actions": ["cut"], "topic": "t", "overlap": true}`,
		"# a comment\r\n1.5s cut n1 | 2 for 1s\nslow follower of t-1 | clients by 20ms\npause 1, controller\n3s resume rest\nstop n2",
		"cut n1 |2\npause 1,2", "topic=t&partition=1&group=g&filter=T&topics=20&limit=1&before=3", "topic=t&offset=0&part=header&header=0",
	} {
		f.Add(seed)
	}
	c, err := Start(f.Context(), Config{Brokers: 2, Topics: []Topic{{Name: "t", Partitions: 2, Replicas: 2}}})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(c.KillAll)
	if err := c.Inject("pause 1, 2"); err != nil { // running brokers would add coverage that no input causes
		f.Fatal(err)
	}
	c.control.close()
	api := c.Control(true)
	f.Fuzz(func(t *testing.T, text string) {
		for _, path := range []string{"rules", "faults", "schedule", "view", "view/records", "view/bytes"} {
			r := httptest.NewRequest(http.MethodPost, "http://localhost/ctl/"+path, strings.NewReader(text))
			if strings.HasPrefix(path, "view") {
				r.Method, r.URL.RawQuery = http.MethodGet, text
			}
			w := httptest.NewRecorder()
			if api.ServeHTTP(w, r); w.Code != http.StatusOK && w.Code != http.StatusBadRequest || !json.Valid(w.Body.Bytes()) {
				t.Fatalf("%s: %d %s", path, w.Code, w.Body)
			}
		}
		if err := c.ClearRules(); err != nil {
			t.Fatal(err)
		}
		list, _ := c.parseSchedule(text)
		for _, fault := range list {
			line := fault.At.String() + " " + faultText(fault)
			again, err := c.parseSchedule(line)
			if err != nil || len(again) != 1 || again[0].At != fault.At || faultText(again[0]) != faultText(fault) {
				t.Fatalf("%q is read as %v, %v", line, again, err)
			}
		}
	})
}
