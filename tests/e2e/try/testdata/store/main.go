// Command store is a key-value store whose instances forward all requests to store-1, and copy its data every second. With the
// argument "client" it is a client of that store. The variable BUG selects what is wrong.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

var (
	bug  = os.Getenv("BUG")
	web  = http.Client{Timeout: 500 * time.Millisecond, Transport: &http.Transport{DisableKeepAlives: true}}
	mu   sync.Mutex
	data = map[string]string{}

	polled, demoted time.Time // of the primary
)

var started = time.Now()

// pause sleeps, and longer in an old process. Most tests have their faults early, and then wait for minutes.
func pause(d time.Duration) {
	if age := time.Since(started); age > 100*time.Second {
		d *= 20
	} else if age > 30*time.Second {
		d *= 5
	}
	time.Sleep(d)
}

func main() {
	saved, err := os.ReadFile("data/state")
	restarted := err == nil
	_ = json.Unmarshal(saved, &data)
	if len(os.Args) == 1 && bug == "unsynced-snapshot" {
		loadSnapshot(restarted)
	}
	if bug == "recovers-late" && restarted {
		time.AfterFunc(2*time.Minute, func() {
			mu.Lock()
			defer mu.Unlock()
			_ = json.Unmarshal(saved, &data)
		})
	}
	switch name, _ := os.Hostname(); {
	case bug == "gossips":
		gossip()
	case slices.Contains(os.Args, "watcher"):
		for ; ; pause(2 * time.Second) {
			call("store-1", http.MethodGet, "/ping")
		}
	case slices.Contains(os.Args, "client"):
		client()
	case slices.Contains(os.Args, "keys") && bug == "cannot-list" && name == "store-3" && len(data) > 10:
		log.Fatal("too many keys")
	case slices.Contains(os.Args, "keys"):
		for _, key := range slices.Sorted(maps.Keys(data)) {
			fmt.Println(key, data[key], map[bool]string{true: name}[bug == "prints-its-name"])
		}
	case name == "store-1":
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { primary(w, r, restarted) })))
	case bug == "never-rejoins" && restarted:
		log.Fatal(http.ListenAndServe(":8080", nil))
	default:
		go follow()
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(forward)))
	}
}

// loadSnapshot writes the first snapshot without a sync, as ZooKeeper does.
func loadSnapshot(restarted bool) {
	const size = 1 << 20
	if !restarted {
		_ = os.WriteFile("data/snapshot.0", []byte(strings.Repeat("x", size)), 0o600)
	} else if snapshot, _ := os.ReadFile("data/snapshot.0"); len(snapshot) != size {
		log.Fatal("cannot load the database")
	}
}

func call(host, method, target string) (string, bool) {
	q, _ := http.NewRequest(method, "http://"+host+":8080"+target, nil)
	resp, err := web.Do(q)
	if err != nil {
		return "", false
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return string(body), err == nil && resp.StatusCode == http.StatusOK
}

func primary(w http.ResponseWriter, r *http.Request, restarted bool) {
	mu.Lock()
	defer mu.Unlock()
	switch key := r.URL.Path[1:]; {
	case key == "":
		if bug == "demoted-late" && !polled.IsZero() && time.Since(polled) > time.Minute {
			demoted = time.Now().Add(25 * time.Second)
		}
		polled = time.Now()
		_ = json.NewEncoder(w).Encode(data)
	case bug == "loses-a-key" && restarted && key == "k1":
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodGet && !demoted.IsZero() && time.Now().After(demoted): // it has dropped its data
	case r.Method == http.MethodGet:
		fmt.Fprint(w, data[key])
	case bug == "read-only-after-restart" && restarted:
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		data[key] = r.URL.RawQuery
		save()
	}
}

func save() {
	if bug == "rewrites-in-place" {
		f, _ := os.Create("data/state")
		_ = json.NewEncoder(f).Encode(data)
		_ = f.Sync()
		f.Close()
		return
	}
	f, _ := os.Create("data/next")
	_ = json.NewEncoder(f).Encode(data)
	if bug != "no-sync" {
		_ = f.Sync()
	}
	f.Close()
	_ = os.Rename("data/next", "data/state")
	if dir, _ := os.Open("data"); bug != "no-sync" {
		_ = dir.Sync()
		dir.Close()
	}
}

func forward(w http.ResponseWriter, r *http.Request) {
	if bug == "applies-early" && r.Method == http.MethodPut {
		mu.Lock()
		data[r.URL.Path[1:]] = r.URL.RawQuery
		mu.Unlock()
	}
	body, ok := call("store-1", r.Method, r.RequestURI)
	if !ok && r.Method == http.MethodGet && bug == "stale-reads" {
		mu.Lock()
		defer mu.Unlock()
		body, ok = data[r.URL.Path[1:]], true
	}
	if !ok {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	fmt.Fprint(w, body)
}

func follow() {
	for failures, worked := 0, false; ; pause(time.Second) {
		body, ok := call("store-1", http.MethodGet, "/")
		if ok {
			if bug == "changes-values" && worked && failures > 1 {
				body = strings.ReplaceAll(body, `"1"`, `"2"`)
			}
			mu.Lock()
			_ = json.Unmarshal([]byte(body), &data)
			save()
			mu.Unlock()
			worked = true
		} else if failures++; worked && bug == "stops-copying" {
			return
		} else if failures > 3 && bug == "exits-without-primary" {
			log.Fatal("store-1 is unreachable")
		}
	}
}

// gossip talks to the other instances only over UDP.
func gossip() {
	go func() {
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
	}()
	for ; ; time.Sleep(time.Second) {
		if c, err := net.Dial("udp", "store-1:7946"); err == nil {
			fmt.Fprint(c, "ping")
			c.Close()
		}
	}
}

func client() {
	for n := 0; bug == "overwrites"; n++ { // it calls only store-1, and reads only what it has just written
		if operate(0, "k", fmt.Sprint(n), false) {
			operate(0, "k", "", true)
		}
		pause(600 * time.Millisecond)
	}
	keys := 2
	if bug == "rewrites-in-place" || bug == "no-sync" || bug == "recovers-late" {
		keys = 8 // a loss shows only if some key is read before its next write
	}
	for process := range 3 {
		go func() {
			for n := 0; bug != "client-ends" || n < 8; n++ {
				operate(process, fmt.Sprint("k", rand.N(keys)), fmt.Sprintf("<b>%d-%d", process, n), rand.N(2) == 0)
				pause(600 * time.Millisecond)
			}
		}()
	}
	time.Sleep(24 * time.Hour)
}

func operate(process int, key, fresh string, reads bool) (ok bool) {
	method := http.MethodPut
	line := map[string]any{"process": process, "type": "invoke", "f": "write", "key": key, "value": fresh}
	if reads {
		line["f"], method = "read", http.MethodGet
	}
	invoke, _ := json.Marshal(line)
	if bug != "late-invoke" {
		fmt.Println(string(invoke))
	}
	web := http.Client{Timeout: time.Second, Transport: web.Transport} // it outlasts a forwarded request
	q, _ := http.NewRequest(method, fmt.Sprintf("http://store-%d:8080/%s?%s", process+1, key, fresh), nil)
	resp, err := web.Do(q)
	line["type"] = "info"
	if err == nil {
		body, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err == nil && resp.StatusCode == http.StatusOK {
			line["type"], line["value"] = "ok", string(body)
		}
	}
	if bug == "late-invoke" {
		fmt.Println(string(invoke))
	}
	if ok = line["type"] == "ok"; ok || bug != "omits-results" {
		_ = json.NewEncoder(os.Stdout).Encode(line)
	}
	return ok
}
