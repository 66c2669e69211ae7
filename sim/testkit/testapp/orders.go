package testapp

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The state of the test service with the word inputs: the newest time by partition, and the keys of the orders.
var (
	watermarks = map[int32]int64{}
	orderKeys  = map[string]bool{}
)

// accepts reports whether the test service processes an order. It drops those that are a minute behind the newest one.
func (s testService) accepts(order *kgo.Record) bool {
	var x struct {
		At     int64
		Coupon *string
	}
	if len(order.Value) > 1_000_000 || json.Unmarshal(order.Value[max(bytes.IndexByte(order.Value, '{'), 0):], &x) != nil {
		return false
	} else if s.is("needs-coupon") && x.Coupon == nil {
		log.Fatal("no coupon")
	}
	if s.is("needs-order") { // only the second part of an entity has an effect
		known := orderKeys[string(order.Key)]
		orderKeys[string(order.Key)] = true
		return known && order.Topic != "orders"
	}
	if s.is("by-timestamp") {
		x.At = order.Timestamp.UnixMilli()
	}
	newest := watermarks[order.Partition]
	if s.is("trusts-clocks") || x.At <= time.Now().UnixMilli() {
		watermarks[order.Partition] = max(newest, x.At)
	}
	return x.At >= newest-60_000
}

// addUp returns the new total of an order's key. Unless the service is careful, it adds a repeated order again.
func (s testService) addUp(order *kgo.Record) []byte {
	var state, in struct {
		Amount int
		Next   int64
	}
	file := "data/" + string(order.Key)
	text, _ := os.ReadFile(file)
	_, _ = json.Unmarshal(text, &state), json.Unmarshal(order.Value, &in)
	if order.Offset >= state.Next || !s.is("careful") {
		state.Amount, state.Next = state.Amount+in.Amount, order.Offset+1
	}
	fatal(0, os.WriteFile(file, fatal(json.Marshal(state)), 0o666))
	return fmt.Append(nil, state.Amount)
}

var stampedOrders int

// stamped returns an invoice with a random id, a time, and a field that depends on the order of the work.
func stamped(order *kgo.Record) (key, value []byte) {
	stampedOrders++
	return []byte(rand.Text()), fatal(json.Marshal(map[string]any{"order": string(order.Value), "at": time.Now(), "rank": stampedOrders}))
}

// decide rejects an order that it has seen before.
func decide(order *kgo.Record) (topic string) {
	err := os.Mkdir("data/"+string(order.Key), 0o777)
	if err != nil {
		return "dead"
	}
	return "invoices"
}
