package main_test

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"trial/cmd/simrun/internal/playserver"
	"trial/sim/cluster/plan"
	"trial/sim/lessons/play"
	"trial/sim/lessons/stories"
)

// playing is the page of a session as a browser sees it.
type playing struct {
	t      *testing.T
	url    string
	states *bufio.Scanner
}

func openPlay(t *testing.T) *playing {
	menu := stories.Menu()
	for i := range menu {
		menu[i].Plan.Seed = 7
	}
	s, err := play.New(menu)
	if err != nil {
		t.Fatal(err)
	}
	server, done := playserver.New(s), make(chan struct{})
	web := httptest.NewServer(server)
	var running sync.WaitGroup
	running.Go(func() { server.Run(done) })
	t.Cleanup(func() {
		close(done)
		running.Wait()
		web.Close()
	})
	resp, err := http.Get(web.URL + "/api/events")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = resp.Body.Close() })
	states := bufio.NewScanner(resp.Body)
	states.Buffer(nil, 1<<20)
	return &playing{t, web.URL, states}
}

// until reads states until one has what the test waits for.
func (p *playing) until(what string, has func(*play.State) bool) *play.State {
	p.t.Helper()
	for n := 0; p.states.Scan() && n < 1000; n++ {
		text, ok := strings.CutPrefix(p.states.Text(), "data: ")
		if !ok {
			continue
		}
		var s play.State
		if err := json.Unmarshal([]byte(text), &s); err != nil {
			p.t.Fatal(err)
		}
		if has(&s) {
			return &s
		}
	}
	p.t.Fatalf("no state with %s", what)
	return nil
}

func (p *playing) command(text string) {
	p.t.Helper()
	resp, err := http.Post(p.url+"/api/command", "application/json", strings.NewReader(text))
	if err != nil {
		p.t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusNoContent {
		body, _ := io.ReadAll(resp.Body)
		p.t.Fatalf("%s: %s %s", text, resp.Status, body)
	}
}

func (p *playing) get(path string) string {
	p.t.Helper()
	resp, err := http.Get(p.url + path)
	if err != nil {
		p.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		p.t.Fatalf("%s: %s, %v", path, resp.Status, err)
	}
	return string(body)
}

func TestPlayShowsWhatAPersonDoes(t *testing.T) {
	p := openPlay(t)
	first := p.until("the menu", func(s *play.State) bool { return len(s.Stories) > 0 })
	if first.Seed != "0x0000000000000007" || !strings.Contains(p.get("/"), "<html") {
		t.Errorf("seed %s", first.Seed)
	}
	p.command(`{"seq": 1, "speed": 0}`)
	p.command(`{"seq": 2, "do": "kill n1"}`)
	// The next state after the command has its effect, so a click needs no more than one frame.
	s := p.until("the second command", func(s *play.State) bool { return s.Seq == 2 })
	if s.Nodes[0].State != "down" || s.Error != "" {
		t.Errorf("n1 is %s; %s", s.Nodes[0].State, s.Error)
	}
	p.command(`{"seq": 3, "do": "kill n9"}`)
	if s = p.until("an error", func(s *play.State) bool { return s.Seq == 3 }); !strings.Contains(s.Error, "n9") {
		t.Errorf("error %q", s.Error)
	}
	saved, err := plan.ParsePlan(p.get("/api/plan"))
	if err != nil || !slices.ContainsFunc(saved.Actions, func(a plan.Action) bool { return a.Text() == "kill n1" }) {
		t.Errorf("%v: saved\n%v", err, saved)
	}
	if page := p.get("/api/timeline"); !strings.Contains(page, "<html") {
		t.Error("no timeline")
	}
}

// A browser sends requests of other web sites to local servers, too.
func TestPlayRefusesOtherSites(t *testing.T) {
	s, err := play.New(stories.Menu())
	if err != nil {
		t.Fatal(err)
	}
	server := playserver.New(s)
	for _, c := range []struct {
		method, path, host, origin, kind string
		want                             int
	}{
		{"GET", "/", "127.0.0.1:4000", "", "", http.StatusOK},
		{"GET", "/", "localhost:4000", "http://localhost:4000", "", http.StatusOK},
		{"GET", "/", "[::1]:4000", "", "", http.StatusOK},
		{"GET", "/", "evil.example:4000", "", "", http.StatusForbidden},
		{"POST", "/api/command", "localhost:4000", "http://evil.example", "application/json", http.StatusForbidden},
		{"POST", "/api/command", "localhost:4000", "http://localhost:5000", "application/json", http.StatusForbidden},
		{"POST", "/api/command", "localhost:4000", "null", "application/json", http.StatusForbidden},
		{"POST", "/api/command", "localhost:4000", "", "text/plain", http.StatusUnsupportedMediaType},
		{"POST", "/api/command", "localhost:4000", "", "application/json", http.StatusBadRequest},
		{"GET", "/api/command", "localhost:4000", "", "", http.StatusMethodNotAllowed},
		{"GET", "/other", "localhost:4000", "", "", http.StatusNotFound},
	} {
		r := httptest.NewRequest(c.method, c.path, strings.NewReader(`{"dance": true}`))
		r.Host = c.host
		if c.origin != "" {
			r.Header.Set("Origin", c.origin)
		}
		r.Header.Set("Content-Type", c.kind)
		w := httptest.NewRecorder()
		server.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%v: %d %s", c, w.Code, w.Body)
		}
	}
}
