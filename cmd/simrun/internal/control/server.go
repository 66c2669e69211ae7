package control

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"trial/engine/kafka"
	"trial/host/serve"
	"trial/sim/page"
)

// Server is the HTTP server of --metrics. It listens before the cluster has started, so that
// callers can wait for the cluster with GET /ready.
type Server struct {
	srv     *http.Server
	addr    string
	done    chan struct{}
	handler atomic.Pointer[http.ServeMux] // nil until the cluster has started
}

// Listen binds addr. All requests get the status 503 until Attach is called.
func Listen(addr string) (*Server, error) {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("--metrics %s: %w", addr, err)
	}
	m := &Server{addr: l.Addr().String(), done: make(chan struct{})}
	m.srv = &http.Server{Handler: m, ReadHeaderTimeout: 10 * time.Second}
	go func() {
		defer close(m.done)
		_ = m.srv.Serve(l) // returns when closed
	}()
	return m, nil
}

// Addr returns the bound address, with the actual port.
func (m *Server) Addr() string { return m.addr }

// Close ends the server and its connections.
func (m *Server) Close() {
	_ = m.srv.Close()
	<-m.done
}

// ServeHTTP implements http.Handler.
func (m *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if mux := m.handler.Load(); mux != nil {
		mux.ServeHTTP(w, r)
		return
	}
	w.Header().Set("Retry-After", "1")
	http.Error(w, "the cluster is starting", http.StatusServiceUnavailable)
}

// Attach serves the web page, /ready, /metrics, /debug/pprof and the control API of a cluster that has started.
func (m *Server) Attach(c *serve.Cluster, remoteCtl bool) {
	profiles := http.NewServeMux()
	profiles.HandleFunc("/debug/pprof/", pprof.Index)
	profiles.HandleFunc("/debug/pprof/cmdline", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, os.Args[0]) // the arguments may contain passwords
	})
	profiles.HandleFunc("/debug/pprof/profile", pprof.Profile)
	profiles.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	profiles.HandleFunc("/debug/pprof/trace", pprof.Trace)

	mux := http.NewServeMux()
	mux.Handle("/metrics", c.RequireToken(metricsHandler(c)))
	mux.HandleFunc("GET /ready", func(w http.ResponseWriter, _ *http.Request) { answerReady(w, c) })
	// The page has no data: they come from /ctl/. Its request makes the browser ask for the token.
	mux.Handle("GET /{$}", c.RequireToken(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", page.Policy)
		_, _ = w.Write(page.Cluster())
	})))
	mux.Handle("/ctl/", c.Control(remoteCtl))
	mux.Handle("/debug/pprof/", c.Guard(profiles))
	m.handler.Store(mux)
}

// answerReady responds with 200 if all brokers of this process serve, and else with 503 and those
// that do not. A node that is only a controller serves if it knows the leader of the quorum.
func answerReady(w http.ResponseWriter, c *serve.Cluster) {
	var missing []string
	for _, id := range c.IDs() {
		serves := false
		_ = c.Do(id, func(b *kafka.Broker) { // fails if the broker is down or paused
			if in := kafka.Inspect(b); in.ControllerOnly() {
				leader, _ := in.Controller()
				serves = leader >= 0
				return
			}
			self := b.Image().Broker(id)
			serves = b.State() == kafka.Running && self != nil && self.Active()
		})
		if !serves {
			missing = append(missing, fmt.Sprintf("broker %d is not ready", id))
		}
	}
	if len(missing) > 0 {
		w.Header().Set("Retry-After", "1")
		http.Error(w, strings.Join(missing, "\n"), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}

// CreateToken writes a random token. Nodes that start together with the same path all get the token of the first.
func CreateToken(path string) error {
	draft, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*.tmp")
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name())
	_, err = draft.WriteString(rand.Text() + "\n")
	if err := errors.Join(err, draft.Close()); err != nil {
		return err
	}
	if err := os.Link(draft.Name(), path); err == nil || errors.Is(err, fs.ErrExist) {
		return nil
	}
	return os.Rename(draft.Name(), path) // the file system has no hard links
}
