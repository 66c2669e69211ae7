// Command client reads, writes and swaps three keys on each etcd member, and prints every operation for Trial to check.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

func main() {
	var options []etcd.OpOption
	serializable := flag.Bool("serializable", false, "let a member answer reads without asking the leader")
	if flag.Parse(); *serializable {
		options = append(options, etcd.WithSerializable())
	}
	for process, member := range flag.Args() {
		go work(process, member, options)
	}
	select {}
}

func work(process int, member string, readOptions []etcd.OpOption) {
	c, err := etcd.NewFromURL(member)
	if err != nil {
		panic(err)
	}
	for lastRead := make(map[string]string); ; time.Sleep(200 * time.Millisecond) {
		f, key, fresh := []string{"read", "read", "write", "cas"}[rand.N(4)], fmt.Sprint("key-", rand.N(3)), fmt.Sprint(rand.Uint32())
		line := map[string]any{"process": process, "type": "invoke", "f": f, "key": key, "value": fresh}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		txn, op := c.Txn(ctx), etcd.OpPut(key, fresh)
		if f == "read" {
			line["value"], op = nil, etcd.OpGet(key, readOptions...)
		} else if f == "cas" {
			line["value"], txn = []string{lastRead[key], fresh}, txn.If(etcd.Compare(etcd.Value(key), "=", lastRead[key]))
		}
		json.NewEncoder(os.Stdout).Encode(line)
		resp, err := txn.Then(op).Commit()
		cancel()
		switch line["type"] = "ok"; {
		case err != nil:
			line["type"] = "info" // it may still take effect
		case !resp.Succeeded:
			line["type"] = "fail"
		case f == "read":
			for _, kv := range resp.Responses[0].GetResponseRange().Kvs {
				line["value"], lastRead[key] = string(kv.Value), string(kv.Value)
			}
		}
		json.NewEncoder(os.Stdout).Encode(line)
	}
}
