package unittests_test

import (
	"fmt"
	"hash/crc32"
	"strings"
	"testing"

	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

func TestARecordInAWrongPlaceIsNoticed(t *testing.T) {
	record := func(topic, key, value string, shift int) promise.Record {
		return withSend(promise.Record{Topic: topic, Key: key, Value: value, Partition: (int(crc32.ChecksumIEEE([]byte(key))%4) + shift) % 4}, ledger.Send{Producer: "app-1"})
	}
	const invoice, mail = `{"id":1,"cents":2}`, `{"to":"a"}`
	var before promise.Records
	for i := range 8 { // with fewer keys, they may follow a partitioner by chance
		before = append(before, record("invoices", fmt.Sprint(i), invoice, 0), record("mails", "one", mail, i), record("sums-changelog", fmt.Sprint(i), "1", 0))
	}
	for _, c := range []struct {
		x    promise.Record
		want string
	}{
		{record("invoices", "new", invoice, 0), ""},
		{record("invoices", "new", `{"id":1,"retried":true}`, 0), ""},
		{record("dead", "new", invoice, 1), ""},
		{record("mails", "one", mail, 1), ""},
		{record("sums-changelog", "new", "1", 1), ""},
		{record("invoices", "new", invoice, 1), "a record is in a wrong partition: at 0.000s app-1 wrote invoices-"},
		{record("mails", "new", invoice, 0), "a record may be in a wrong topic: at 0.000s app-1 wrote mails-"},
	} {
		got := strings.Join(promise.MisplacedAmong(before, promise.Records{c.x}, func(string) int { return 4 }), "")
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: %q, want %q", c.x, got, c.want)
		}
	}
}
