package testapp

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// testService has the words that select what a service does.
type testService []string

// givenUp makes the service drop its records.
var givenUp atomic.Bool

func (s testService) is(word string) bool { return slices.Contains(s, word) }

// second returns the topic that the service both writes and reads.
func (s testService) second() string {
	if s.is("changelog") {
		return "store-changelog"
	} else if s.is("one-topic") {
		return "orders"
	}
	return "retries"
}

func fatal[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func (s testService) client() *kgo.Client {
	brokers := os.Getenv("KAFKA_BOOTSTRAP_SERVERS")
	if s.is("localhost") {
		brokers = "localhost:9092"
	}
	if s.is("one-address") {
		brokers, _, _ = strings.Cut(brokers, ",")
	}
	opts := []kgo.Opt{kgo.SeedBrokers(strings.Split(brokers, ",")...)}
	if s.is("share") {
		opts = append(opts, kgo.ShareGroup("g"), kgo.ConsumeTopics("orders"))
	} else if !s.is("api") {
		opts = append(opts, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders", s.second()), kgo.DisableAutoCommit(),
			kgo.SessionTimeout(6*time.Second), kgo.RebalanceTimeout(6*time.Second), kgo.HeartbeatInterval(time.Second))
	}
	if s.is("latest") {
		opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	}
	if s.is("pattern") {
		opts = append(opts, kgo.ConsumeRegex())
	}
	if s.is("tls") {
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM(fatal(os.ReadFile(os.Getenv("CA"))))
		opts = append(opts, kgo.DialTLSConfig(&tls.Config{RootCAs: pool}))
	}
	if s.is("one-session") {
		opts = append(opts, kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) { givenUp.Store(true) }))
	}
	if s.is("quits-at-revoke") {
		opts = append(opts, kgo.OnPartitionsRevoked(quitAtRevoke))
	}
	if s.is("beats-on") {
		opts = append(opts, kgo.OnPartitionsLost(beatForEver))
	}
	opts = append(opts, s.login()...)
	if s.is("one-id") {
		opts = append(opts, kgo.InstanceID("the-same"))
	}
	return fatal(kgo.NewClient(opts...))
}

// begin does what a service does before it consumes, or instead. It reports whether the service has finished.
func (s testService) begin() bool {
	switch {
	case s.is("fails"):
		log.Fatal("\x1b[31mno database")
	case s.is("shy") && os.Getenv("NODE_OPTIONS") != "":
		log.Fatal("it cannot run with an agent")
	case s.is("idle"):
		select {}
	case s.is("count"):
		for n := 1; n != 0; n++ {
		}
	case s.is("impatient"): // it measures time by counting its timeouts, and cannot bear a slow host
		go func() {
			for {
				begun := time.Now()
				for range 10 {
					time.Sleep(200 * time.Millisecond)
				}
				if time.Since(begun) > 3*time.Second {
					log.Print("the host is too slow")
					givenUp.Store(true)
				}
			}
		}()
	case s.is("dials"):
		go giveUpAtAFailedDial()
	case s.is("rows"):
		text, _ := os.ReadFile("data/rows")
		fmt.Print(string(text))
		return true
	case s.is("get"):
		fmt.Print(textAt(s[1]))
		return true
	case s.is("counter"):
		var n atomic.Int64
		serveText(func(path string) string { return fmt.Sprintln(n.Add(int64(strings.Count(path, "add")))) })
	case s.is("counts"):
		go serveText(func(string) string { return textAt("store:7000") })
	case s.is("registry"):
		if resp := fatal(http.Get(os.Getenv("SCHEMA_REGISTRY_URL") + "/subjects/orders-value/versions/1")); resp.StatusCode != http.StatusOK {
			log.Fatal(resp.Status)
		}
	}
	return false
}

func (s testService) run() {
	finished := s.begin()
	if finished {
		return
	}
	if s.is("transactional") {
		s.copyInTransactions()
		return
	}
	if s.is("restores") {
		s.copyUnseen()
		return
	}
	if s.is("picks") {
		s.runPicking()
		return
	}
	if s.is("old-request") {
		sendOldCommit()
		if s.is("gives-up") {
			os.Exit(1)
		}
	}
	cl := s.client()
	defer cl.Close()
	if s.is("shop") {
		s.shop(cl)
	} else if s.is("api") {
		s.serve(cl)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	defer s.shutDown()
	if s.is("deaf") { // it neither ends at the signal, nor commits
		ctx = context.Background()
	}
	if s.is("habit") {
		s.withHabit(ctx, cl)
	}
	for ctx.Err() == nil {
		fetches := cl.PollRecords(ctx, 20)
		if s.is("one-id") && fetches.Err() != nil {
			log.Fatal(fetches.Err())
		}
		orders := fetches.Records()
		if s.is("share") {
			s.share(cl, orders)
			continue
		}
		if s.is("seldom") {
			s.seldom(cl, orders)
			continue
		}
		if s.is("commit-first") || s.is("hasty-if-watched") && os.Getenv("NODE_OPTIONS") != "" {
			_ = cl.CommitRecords(context.Background(), orders...)
		}
		if s.is("reversed") {
			slices.Reverse(orders)
		}
		for _, order := range orders {
			s.process(cl, order)
		}
		if !s.is("commit-first") {
			s.commit(ctx, cl, orders)
		}
		s.afterBatch(ctx, cl, orders)
	}
}

func (s testService) commit(ctx context.Context, cl *kgo.Client, orders []*kgo.Record) {
	if s.is("deaf") {
		return
	}
	err := cl.CommitRecords(context.Background(), orders...)
	if err != nil && s.is("gives-up") { // the consumer ends, and the process lives on
		log.Print("the consumer gives up: ", err)
		cl.LeaveGroup()
		<-ctx.Done()
	}
}

// call calls the endpoint for an order, and reports whether that is done.
func (s testService) call(order *kgo.Record) bool {
	q := fatal(http.NewRequest(http.MethodPost, os.Getenv("ENDPOINT_URL")+"/charge/"+string(order.Key), nil))
	q.Close = true // on a reused connection, a call would survive a network partition and a kill, in the send buffer
	if s.is("keyed") {
		q.Header.Set("Idempotency-Key", string(order.Key))
	}
	resp := fatal(http.DefaultClient.Do(q))
	_ = resp.Body.Close()
	return resp.StatusCode == http.StatusOK || !s.is("checks-status") || resp.StatusCode == http.StatusTooManyRequests && s.is("ignores-429")
}

func (s testService) process(cl *kgo.Client, order *kgo.Record) {
	out := &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value, Headers: order.Headers}
	poison := strings.HasSuffix(string(order.Key), "7")
	switch {
	case givenUp.Load(), s.is("inputs") && !s.accepts(order):
		return
	case s.is("asks-stock") && textAt(strings.TrimPrefix(os.Getenv("ENDPOINT_URL"), "http://")+"/stock") != "true":
		return
	case s.is("needs-all"):
		awaitBrokers()
	case s.is("hoards"):
		hoard = append(hoard, bytes.Repeat(order.Value, 10))
	case s.is("skips-errors"):
		cl.ProduceSync(context.Background(), out)
		return
	case s.is("counts"):
		textAt("store:7000/add")
	case s.is("hangs") && string(order.Key) == "rec-50":
		fmt.Println("<b>locks</b> with", os.Getenv("DB_PASSWORD"))
		lockTwice(new(sync.Mutex))
	case s.is("poison") && string(order.Key) == "rec-77":
		log.Fatal("cannot parse the order")
	case s.is("parses") && !json.Valid(order.Value):
		log.Fatal("cannot parse the order")
	case s.is("parses") && len(order.Value) > 1_000_000:
		return
	case s.is("dead-letter") && poison:
		out.Topic = "dead"
	case s.is("retry") && poison && order.Topic == "orders":
		out.Topic = s.second()
	case s.is("retry") && poison:
		return
	case s.is("keyless"):
		out.Key = nil
	case s.is("rekey"):
		out.Key, out.Value = []byte("x"), []byte(`{"invoice":{"of":"`+string(order.Key)+`"}}`)
	case s.is("sums"):
		out.Value = s.addUp(order)
	case s.is("stamps"):
		out.Key, out.Value = stamped(order)
	case s.is("decides"):
		out.Topic = decide(order)
	case s.is("print"):
		fmt.Printf("got %s\ncharged %[1]s\n", order.Key)
		return
	case s.is("call"):
		for done := s.call(order); !done; done = s.call(order) {
			time.Sleep(time.Second)
		}
		return
	case s.is("table"): // a row has the key and the value of an order, until a tombstone deletes it
		text, _ := os.ReadFile("data/rows")
		rows := append(strings.Split(string(text), "\n"), fmt.Sprintf("%s %s", order.Key, order.Value))
		rows = slices.DeleteFunc(rows, func(row string) bool { return order.Value == nil && strings.HasPrefix(row, string(order.Key)+" ") })
		fatal(0, os.WriteFile("data/rows", []byte(strings.Join(rows, "\n")), 0o666))
		return
	case s.is("file"):
		f := fatal(os.OpenFile("data/rows", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666))
		defer f.Close()
		if fatal(fmt.Fprintf(f, "%s\n", order.Key)); s.is("sync") {
			_ = f.Sync()
		}
		return
	}
	fatal(0, cl.ProduceSync(context.Background(), out).FirstErr())
}

func textAt(address string) string {
	resp := fatal(http.Get("http://" + address))
	defer resp.Body.Close()
	return string(fatal(io.ReadAll(resp.Body)))
}

func serveText(text func(path string) string) {
	log.Fatal(http.ListenAndServe(":"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) { fmt.Fprint(w, text(q.URL.Path)) })))
}

func lockTwice(mu *sync.Mutex) {
	for range 2 {
		mu.Lock()
	}
}

func (s testService) serve(cl *kgo.Client) {
	var gaveUp atomic.Bool // a request was slow
	log.Fatal(http.ListenAndServe(":"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		r := &kgo.Record{Topic: "orders", Value: fatal(io.ReadAll(q.Body))}
		if s.is("deadlocks") && q.URL.Path == "/orders" {
			apiLock.Lock()
			if served++; served != 10 {
				apiLock.Unlock()
			}
		}
		if s.is("gives-up") && gaveUp.Load() {
			w.WriteHeader(map[bool]int{false: http.StatusServiceUnavailable, true: http.StatusConflict}[s.is("blames-clients")])
			return
		}
		defer func(begun time.Time) { gaveUp.CompareAndSwap(false, time.Since(begun) > 2*time.Second) }(time.Now())
		if s.is("by-account") {
			r.Key = []byte(q.URL.Path)
		}
		if s.is("dawdles") { // concurrent requests overtake each other
			time.Sleep(rand.N(300 * time.Millisecond))
		}
		if s.is("defers") && bytes.Contains(r.Value, []byte(`"rec-7"`)) {
			time.AfterFunc(2*time.Second, func() { cl.Produce(context.Background(), r, nil) })
		} else if s.is("at-once") && bytes.Contains(r.Value, []byte(seldomID)) {
			go cl.ProduceSync(context.Background(), r)
		} else if s.is("early") || s.is("seldom") && bytes.Contains(r.Value, []byte(seldomID)) {
			cl.Produce(context.Background(), r, nil)
		} else if cl.ProduceSync(context.Background(), r).FirstErr() != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})))
}

// awaitBrokers waits until each broker accepts a connection.
func awaitBrokers() {
	for left := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","); len(left) > 0; {
		conn, err := net.Dial("tcp", left[0])
		if err != nil {
			time.Sleep(5 * time.Second)
			continue
		}
		_ = conn.Close()
		left = left[1:]
	}
}

// giveUpAtAFailedDial connects to the first broker again and again, without a timeout of its own.
func giveUpAtAFailedDial() {
	first, _, _ := strings.Cut(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	for ; ; time.Sleep(5 * time.Second) {
		conn, err := net.Dial("tcp", first)
		if err != nil {
			givenUp.Store(true)
			return
		}
		_ = conn.Close()
	}
}

var (
	apiLock sync.Mutex
	served  int // guarded by apiLock
)

// hoard has what the test service never frees.
var hoard [][]byte

// login returns the options for the SASL mechanism of a test service.
func (s testService) login() []kgo.Opt {
	password := os.Getenv("KAFKA_PASSWORD")
	switch {
	case s.is("plain"):
		return []kgo.Opt{kgo.SASL(plain.Auth{User: "alice", Pass: password}.AsMechanism())}
	case s.is("scram"):
		return []kgo.Opt{kgo.SASL(scram.Auth{User: "alice", Pass: password + os.Getenv("SUFFIX")}.AsSha512Mechanism())}
	}
	return nil
}
