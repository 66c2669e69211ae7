package testapp

import (
	"context"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func inspect(subject string) string {
	ctx, brokers := context.Background(), strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	cl := fatal(kgo.NewClient(kgo.SeedBrokers(brokers[1])))
	admin, sum := kadm.NewClient(cl), int64(0)
	switch subject {
	case "group":
		fatal(admin.FetchOffsets(ctx, "g")).Each(func(o kadm.OffsetResponse) { sum += o.At })
		return fmt.Sprint("members ", len(fatal(admin.DescribeGroups(ctx, "g"))["g"].Members), ", committed ", sum)
	case "orders":
		fatal(admin.ListEndOffsets(ctx, "orders")).Each(func(o kadm.ListedOffset) { sum += o.Offset })
		return fmt.Sprint("records ", sum)
	}
	_, err := net.DialTimeout("tcp", brokers[0], time.Second)
	metadata := fatal(cl.SeedBrokers()[0].Request(ctx, kmsg.NewPtrMetadataRequest())).(*kmsg.MetadataResponse)
	return fmt.Sprint("brokers ", len(metadata.Brokers), ", the first responds: ", err == nil)
}
