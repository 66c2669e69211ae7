package playserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"trial/clock"
	"trial/sim/lessons/play"
	"trial/sim/page"
)

// Server serves the page of a session. One goroutine, Run, owns the session.
type Server struct {
	http.ServeMux
	session *play.Session
	calls   chan func() // run in the goroutine of the session
	ended   chan struct{}
	readers map[chan []byte]bool // those of /api/events; only Run uses it
}

const (
	frame      = time.Second / 30
	maxCommand = 4 << 20 // bytes; a saved plan may have many lines
)

// New returns the server of a session. Its API responds while Run runs.
func New(s *play.Session) *Server {
	p := &Server{session: s, calls: make(chan func()), ended: make(chan struct{}), readers: map[chan []byte]bool{}}
	p.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = w.Write(page.Live())
	})
	p.HandleFunc("GET /api/events", p.events)
	p.HandleFunc("POST /api/command", p.command)
	p.HandleFunc("GET /api/plan", p.plan)
	p.HandleFunc("GET /api/timeline", p.timeline)
	return p
}

// ServeHTTP refuses requests of other web sites, which a browser may send to a local server: their Origin or, after DNS
// rebinding, their Host is foreign.
func (p *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", page.Policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	if origin := r.Header.Get("Origin"); !ownHost(r.Host) || origin != "" && !sameOrigin(origin, r.Host) || r.Header.Get("Sec-Fetch-Site") == "cross-site" && r.URL.Path != "/" {
		http.Error(w, "simrun play only answers its own page; open the address that it has printed", http.StatusForbidden)
		return
	}
	p.ServeMux.ServeHTTP(w, r)
}

// ownHost reports whether a Host header names this server: by an address, or by a name that no foreign DNS server can
// define.
func ownHost(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.Trim(host, "[]")
	return net.ParseIP(host) != nil || strings.EqualFold(host, "localhost")
}

func sameOrigin(origin, host string) bool {
	u, err := url.Parse(origin)
	return err == nil && strings.EqualFold(u.Host, host)
}

// Run lets time pass in the session, as long as somebody watches it, until done is closed.
func (p *Server) Run(done <-chan struct{}) {
	defer close(p.ended)
	ticker := time.NewTicker(frame)
	defer ticker.Stop()
	last := time.Now()
	for {
		select {
		case <-done:
			return
		case call := <-p.calls:
			call()
		case <-ticker.C:
		}
		now := time.Now()
		if len(p.readers) > 0 {
			late := func() bool { return time.Since(now) > frame }
			p.session.Run(clock.Duration(min(now.Sub(last), time.Second/4)), late)
			p.show()
		}
		last = now
	}
}

// show sends the state to all readers if it has changed.
func (p *Server) show() {
	state := p.session.State()
	if state == nil {
		return
	}
	text := message(state)
	for r := range p.readers {
		select {
		case r <- text:
		default: // a slow reader gets the next state
			select {
			case <-r:
			default:
			}
			r <- text
		}
	}
}

func message(s *play.State) []byte {
	text, err := json.Marshal(s)
	if err != nil {
		panic("simrun: a state is not JSON: " + err.Error())
	}
	return fmt.Appendf(nil, "data: %s\n\n", text)
}

// do runs f in the goroutine of the session. It returns false if the session has ended.
func (p *Server) do(f func()) bool {
	done := make(chan struct{})
	select {
	case p.calls <- func() { f(); close(done) }:
		<-done
		return true
	case <-p.ended:
		return false
	}
}

// events sends the states, each as a server-sent event.
func (p *Server) events(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream")
	states, flush := make(chan []byte, 1), http.NewResponseController(w)
	// The first state has the menu. It is not in the channel, where a later state could replace it.
	var text []byte
	if !p.do(func() {
		text = message(p.session.Greet())
		p.readers[states] = true
	}) {
		return
	}
	defer p.do(func() { delete(p.readers, states) })
	for {
		if _, err := w.Write(text); err != nil || flush.Flush() != nil {
			return
		}
		select {
		case text = <-states:
		case <-r.Context().Done():
			return
		case <-p.ended:
			return
		}
	}
}

func (p *Server) command(w http.ResponseWriter, r *http.Request) {
	if kind := r.Header.Get("Content-Type"); !strings.HasPrefix(kind, "application/json") {
		http.Error(w, "a command is JSON: set Content-Type: application/json", http.StatusUnsupportedMediaType)
		return
	}
	var c play.Command
	in := json.NewDecoder(io.LimitReader(r.Body, maxCommand))
	in.DisallowUnknownFields()
	if err := in.Decode(&c); err != nil {
		http.Error(w, "not a command: "+err.Error()+`; write, for example: {"do": "kill n1"}`, http.StatusBadRequest)
		return
	}
	if !p.do(func() { p.session.Do(c) }) {
		http.Error(w, "the session has ended", http.StatusServiceUnavailable)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

func (p *Server) plan(w http.ResponseWriter, _ *http.Request) {
	var saved string
	if !p.do(func() { saved = p.session.Plan().String() }) {
		http.Error(w, "the session has ended", http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Content-Disposition", `attachment; filename="session.plan"`)
	_, _ = io.WriteString(w, saved)
}

func (p *Server) timeline(w http.ResponseWriter, _ *http.Request) {
	var write func(io.Writer) error
	if !p.do(func() { write = p.session.Timeline() }) {
		http.Error(w, "the session has ended", http.StatusServiceUnavailable)
		return
	}
	var out bytes.Buffer
	if err := write(&out); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = out.WriteTo(w)
}
