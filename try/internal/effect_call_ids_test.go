package internal_test

import (
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/effect"
)

func packed[W io.WriteCloser](open func(io.Writer) W, text string) string {
	var b strings.Builder
	w := open(&b)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return b.String()
}

func TestACallHasItsIDsInEncodedForms(t *testing.T) {
	b64 := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	part := func(headers, content string) string {
		return "--cut\r\nContent-Disposition: form-data; name=\"a\"\r\n" + headers + "\r\n" + content + "\r\n--cut--\r\n"
	}
	z, _ := zstd.NewWriter(nil)
	order := `{"id":"rec-12","text":"` + strings.Repeat("rec", 99) + `"}`
	zipped, long := packed(gzip.NewWriter, order), b64(strings.Repeat(" ", 52)+"rec-12")
	for _, c := range []struct{ target, body, as, want string }{ // a comma joins the ids of a list
		{body: "ids=rec-1%2Crec-2", want: "rec-1,rec-2"},
		{body: "a=" + url.QueryEscape(order), want: "rec-12"},
		{body: "a=" + url.QueryEscape(`{"a":"[\"\\nrec-1\",\"rec\\u002d2\"]"}`), want: "rec-1,rec-2"},
		{body: `"rec-1\u0032"`, want: "rec-12"},
		{body: `["dir\\rec-1","rec-2"]`, want: "rec-1,rec-2"},
		{body: `{"after":"a%2Frec-1","id":"rec-2"}`, want: "rec-2 rec-1"},
		{body: "<id>rec&#45;1</id>", want: "rec-1"},
		{target: "?a=%2522rec-1&b=5%", want: "rec-1"},
		{target: "/" + b64("rec-1"), want: "rec-1"},
		{body: `[{"data":"` + b64(order) + `"},{"data":"` + b64("rec-2") + `"}]`, want: "rec-12,rec-2"},
		{body: "payload=" + url.QueryEscape(b64(zipped)), want: "rec-12"},
		{body: long[:76] + "\r\n" + long[76:], want: "rec-12"},
		{body: `{"cursor":"` + b64("rec-1") + `","id":"rec-2"}`, want: "rec-2"},
		{body: "\n\x05rec-12\x03EUR", want: "rec-1"}, // the tag of field 6 is the digit 2
		{body: "\n\x05rec-12\x03%41", want: "rec-1"},
		{body: "\n\x07\n\x05rec-1R\x07\n\x05rec-2", want: "rec-1,rec-2"},
		{body: "\x00\x00\x00\x00\x0b\n\x07x-rec-2x\x01", want: "rec-2"},
		{body: "\n\x06rec-12", want: "rec-12"},
		{body: "\n " + strings.Repeat(" ", 27) + "rec-12 " + strings.Repeat("a", 32), want: "rec-12"}, // a text that is valid Protobuf
		{body: zipped, want: "rec-12"},
		{body: packed(zlib.NewWriter, order), want: "rec-12"},
		{body: string(z.EncodeAll([]byte(order), nil)), want: "rec-12"},
		{body: part("", zipped), want: "rec-12"},
		{body: part("Content-Transfer-Encoding: quoted-printable\r\n", "rec-1=\r\n2"), want: "rec-12"},
		{body: part("Content-Transfer-Encoding: base64\r\n", b64(order)), as: "a.id", want: "rec-12"},
		{body: "b=rec-1&a=" + url.QueryEscape(order), as: "a.id", want: "rec-12"},
		{body: "a=7&a=x+y%2Fz", as: "a", want: "7,x y/z"},
		{target: "?a=7", as: "a"},
		{body: `{"b":"rec-1","a":"` + b64(order) + `"}`, as: "a", want: "rec-12"},
		{body: "b=rec-1", as: "a"},
		{body: "amount=7&a=%22rec-123%22"},
		{body: b64("rec-123") + " " + b64("(k) 7") + " " + b64("\x00\xff rec-1")},
		{body: zipped[:len(zipped)-4]},
	} {
		p := &spec.Promise{Kind: promise.Once, From: "orders", Calls: new("/")}
		if c.as != "" {
			p.As.ID = promise.Field(c.as)
		}
		r := following(p)
		r.loaded("orders", "rec-1", "rec-2", "rec-12", "7", "k", "x y/z")
		r.missed()
		q := &http.Request{RequestURI: "/charge" + c.target, Header: http.Header{}}
		if strings.HasPrefix(c.body, "--cut") {
			q.Header.Set("Content-Type", "multipart/form-data; boundary=cut")
		}
		m := r.Flows[0].Match(effect.RecordOf(0, q, []byte(c.body)))
		ids := xslices.Filter(m.IDs, func(id string) bool { return r.Flows[0].Missing[id] })
		if got := strings.Join(ids, map[bool]string{true: ",", false: " "}[m.Listed]); got != c.want {
			t.Errorf("%s %q has %q, want %q", c.target, c.body, got, c.want)
		}
	}
}
