package testapp

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// shop registers each user once, and takes orders with the user's token. It makes the ids of the orders itself.
func (s testService) shop(cl *kgo.Client) {
	var users, orders sync.Map
	http.HandleFunc("POST /users/{name}", func(w http.ResponseWriter, q *http.Request) {
		_, known := users.LoadOrStore(q.PathValue("name"), true)
		if known {
			w.WriteHeader(http.StatusConflict)
			return
		}
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "s"})
		fmt.Fprintf(w, `{"token":"t-%s"}`, q.PathValue("name"))
	})
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, q *http.Request) {
		if !strings.Contains(q.Header.Get("Authorization"), "t-") && q.Header.Get("Cookie") != "session=s" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		id := fmt.Sprint("o", time.Now().UnixNano())
		r := &kgo.Record{Topic: "orders", Key: []byte(id), Value: fatal(io.ReadAll(q.Body))}
		if s.is("early") {
			cl.Produce(context.Background(), r, nil)
		} else if cl.ProduceSync(context.Background(), r).FirstErr() != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		time.AfterFunc(time.Second, func() { orders.Store(id, true) })
		fmt.Fprintf(w, `{"id":%q}`, id)
	})
	http.HandleFunc("GET /orders/{id}", func(w http.ResponseWriter, q *http.Request) {
		_, paid := orders.Load(q.PathValue("id"))
		fmt.Fprintf(w, `{"paid":%t}`, paid)
	})
	log.Fatal(http.ListenAndServe(":"+os.Getenv("PORT"), nil))
}
