package clients

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// TestMain makes the test binary a program for simrun try, if $PROGRAM is "keys" or a name such as Mistake/acks or Correction/acks.
func TestMain(m *testing.M) {
	switch program := os.Getenv("PROGRAM"); program {
	case "":
		m.Run()
	case "keys":
		log.Fatal(serveKeys())
	default:
		err := runProgram(program)
		if err != nil {
			log.Fatal(err)
		}
	}
}

func runProgram(program string) error {
	kind, name, _ := strings.Cut(program, "/")
	i := slices.IndexFunc(mistakes, func(m mistake) bool { return m.name == name })
	if i < 0 || kind != "Mistake" && kind != "Correction" {
		return fmt.Errorf("there is no program %q; write a name such as Mistake/acks or Correction/acks", program)
	}
	machine, err := os.Hostname()
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	return mistakes[i].service(app{inTrial{}, machine, kind == "Mistake"}, ctx)
}

// inTrial is the world of a program. Its rows are calls of Trial's endpoint.
type inTrial struct{}

func (inTrial) Addrs() []string    { return strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",") }
func (inTrial) Now() time.Duration { return time.Duration(time.Now().UnixNano()) }

func (inTrial) store(ctx context.Context, order []byte) error {
	_, err := post(ctx, os.Getenv("ENDPOINT_URL")+"/rows", order)
	return err
}

func (inTrial) markSeen(ctx context.Context, order []byte) (bool, error) {
	status, err := post(ctx, "http://keys:8080/", order)
	return status == http.StatusAlreadyReported, err
}

func post(ctx context.Context, url string, order []byte) (status int, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(string(order)))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Idempotency-Key", fmt.Sprintf("%x", sha256.Sum256(order)))
	resp, err := (&http.Client{Timeout: 10 * time.Second}).Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return 0, fmt.Errorf("%s responds with %s", url, resp.Status)
	}
	return resp.StatusCode, nil
}

// serveKeys is the server of markSeen.
func serveKeys() error {
	var keys sync.Map
	return http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, seen := keys.LoadOrStore(r.Header.Get("Idempotency-Key"), true)
		if seen {
			w.WriteHeader(http.StatusAlreadyReported)
		}
	}))
}
