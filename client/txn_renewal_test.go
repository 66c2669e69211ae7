package client_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
)

func TestRenewalOfTheProducerEpoch(t *testing.T) {
	for _, c := range []struct {
		version int16
		renewal client.Renewal
		silence bool // the response to the first Produce request is lost
		last    string
	}{
		{1, client.RenewAfterFailure, true, "commit"},
		{1, client.RenewAfterSilence, false, "commit"},
		{1, client.RenewAfterSilence, true, "bump"},
		{1, client.RenewAlways, false, "bump"},
		{2, client.RenewAlways, true, "commit"},
	} {
		s := newTxnTest(t, c.version, nil, func(cfg *client.ProducerConfig) { cfg.Renewal = c.renewal })
		drop := c.silence
		s.w.cluster.fault = func(_ *broker, req kmsg.Request) fault {
			if _, produce := req.(*kmsg.ProduceRequest); produce && drop {
				drop = false
				return dropAfter
			}
			return none
		}
		s.init()
		s.begin(0)
		s.want("commit", outcome(s.end(true)), "ok")
		asked := s.w.cluster.txns.asked
		s.want(fmt.Sprintf("last request with %+v", c), asked[len(asked)-1], c.last)
	}
}

func TestAnOldProducerUsesTransactionsOfVersion1(t *testing.T) {
	s := newTxnTest(t, 2, nil, func(cfg *client.ProducerConfig) {
		cfg.MaxVersions = []client.VersionCap{{Key: int16(kmsg.EndTxn), Max: 3}}
	})
	s.init()
	s.begin(0)
	s.want("commit", outcome(s.end(true)), "ok")
	s.want("asked", s.w.cluster.txns.asked, []string{"find", "init", "add", "produce", "commit"})
}
