// Command kfake runs one broker of franz-go's kfake. Its arguments are broker configs, as in message.max.bytes=1000.
package main

import (
	"context"
	"flag"
	"log"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// listener makes kfake advertise a host name in place of an IP address.
type listener struct {
	net.Listener
	name address
}

func (l listener) Addr() net.Addr { return l.name }

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

func main() {
	listen := flag.String("listen", "localhost:9092", "address of the broker")
	data := flag.String("data", "", "data directory (default: only memory)")
	flag.Parse()
	configs := map[string]string{}
	for _, arg := range flag.Args() {
		key, value, _ := strings.Cut(arg, "=")
		configs[key] = value
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cluster, err := kfake.NewCluster(
		kfake.NumBrokers(1), kfake.DataDir(*data), kfake.SyncWrites(), kfake.BrokerConfigs(configs),
		kfake.GroupMinSessionTimeout(time.Millisecond), kfake.WithLogger(kfake.BasicLogger(os.Stderr, kfake.LogLevelInfo)),
		kfake.ListenFn(func(network, _ string) (net.Listener, error) {
			l, err := net.Listen(network, *listen)
			return listener{l, address(*listen)}, err
		}))
	if err != nil {
		log.Fatal(err)
	}
	<-ctx.Done()
	cluster.Close()
}
