package files

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/sim/service/formats"
	"trial/tests/internal/suite"
)

var recordSample = formats.Sample{ID: "rec-7", Key: "key-2", N: 7, Random: 123, Time: time.Unix(1, 0)}

// encode encodes a record with a file of formats/testdata, which may be followed by a message.
func encode(r *formats.Registry, name, template string) (string, error) {
	file, message, _ := strings.Cut(name, " ")
	s, err := formats.Read(suite.Path("sim/service/formats/testdata", file), message)
	if err != nil {
		return "", err
	}
	id, err := r.Add("orders-value", s)
	if err != nil {
		return "", err
	}
	data, err := s.Encode(id, template, recordSample)
	return string(data), err
}

func TestEncodeAndDecode(t *testing.T) {
	for _, c := range []struct{ schema, template, wire, want string }{
		{"order.avsc", `{"id":"a","amount":-2,"price":1.5,"at":1,"note":{"string":"n"},"tags":{"c":3,"b":2,"a":1}}`,
			"\x00\x00\x00\x00\x01\x02a\x03\x04\x00\x96\x02\x00\x02\x02n\x06\x02a\x02\x02b\x04\x02c\x06\x00\x00", `"note":"n","parts":[],"price":1.5,`},
		{"order.avsc", `{"note":2.5}`, "", `{"amount":123,"at":"1970-01-01T00:00:01Z","id":"rec-7","note":2.5,"parts":[],"price":-0.01,"state":"NEW","tags":{}}`},
		{"order.avsc", "", "", `}],"price":1.23,"state":"PAID","tags":{"key":123}}`},
		{"shop/order.proto", `{"orderId":"a","tags":{"b":1}}`, "\x00\x00\x00\x00\x02\x00\x0a\x01a\x32\x05\x0a\x01b\x10\x01", `{"lines":[],"order_id":"a","state":"UNKNOWN","tags":{"b":1}}`},
		{"shop/order.proto Line", `{"count":3}`, "\x00\x00\x00\x00\x02\x04\x00\x00\x08\x03", `{"count":3}`},
		{"shop/order.proto", "", "", `{"at":"1970-01-01T00:00:01Z","cash":false,"lines":[{"count":123}],"order_id":"rec-7","state":"NEW","tags":{},"total":{"cents":123}}`},
		{"order.json", `{"count":2}`, "\x00\x00\x00\x00\x01" + `{"count":2,"id":"rec-7"}`, `{"count":2,`},
		{"order.json", "", "", `{"buyers":["key-2@example.com"],"count":3,"id":"rec-7","state":"paid"}`},
	} {
		r := formats.NewRegistry()
		data, err := encode(r, c.schema, c.template)
		if got := r.Decode(data); err != nil || c.wire != "" && data != c.wire || !strings.Contains(got, c.want) {
			t.Errorf("%s with %s: %v, %q, %s", c.schema, c.template, err, data, got)
			continue
		}
		for _, other := range []string{data[:len(data)-1], "\x00\x00\x00\x00\x09{}", "text"} {
			if got := r.Decode(other); got != other {
				t.Errorf("%q has become %q", other, got)
			}
		}
	}
}

func TestWrongTemplates(t *testing.T) {
	for _, c := range [][3]string{
		{"order.avsc", `{"amuont":1}`, `shop.Order has no field "amuont"; it has id, amount`},
		{"order.avsc", `{"amount":"x"}`, `amount needs a value of the type long, not "x"`},
		{"order.avsc", `{"parts":[{"state":"OLD"}]}`, "NEW or PAID"},
		{"order.avsc", `{"note":true}`, "null, string or double"},
		{"order.avsc Order", "", "only a .proto file"},
		{"shop/order.proto Bill", "", "it has shop.Order and shop.Order.Line"},
		{"shop/order.proto", `{"sum":1}`, `"sum"`},
		{"order.json", `{"count":9}`, "/count"},
	} {
		_, err := encode(formats.NewRegistry(), c[0], c[1])
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s with %s: %v", c[0], c[1], err)
		}
	}
}

func TestWrongSchemas(t *testing.T) {
	for name, c := range map[string][2]string{
		"endless.avsc": {`{"type":"record","name":"A","fields":[{"name":"a","type":"A"}]}`, "recurses forever"},
		"text.avsc":    {"order", "not an Avro schema"},
		"deep.json":    {strings.Repeat(`{"items":`, 9000) + "{}" + strings.Repeat("}", 9000), "500 levels"},
		"number.json":  {`{"minimum":1e900000}`, "1e900000"},
		"refers.json":  {`{"$ref":"other.json"}`, "must be one file"},
		"lacks.proto":  {`syntax = "proto3"; import "no/such.proto";`, "no/such.proto is neither in"},
	} {
		file := filepath.Join(t.TempDir(), name)
		err := os.WriteFile(file, []byte(c[0]), 0o666)
		if err != nil {
			t.Fatal(err)
		}
		s, err := formats.Read(file, "")
		if err == nil {
			_, err = s.Encode(1, "", recordSample)
		}
		if err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Confluent's clients for Python and Go get and register descriptors.
func TestSerializedProtobuf(t *testing.T) {
	r, w := formats.NewRegistry(), httptest.NewRecorder()
	data, _ := encode(r, "shop/order.proto", "")
	r.ServeHTTP(w, httptest.NewRequest("GET", "/schemas/ids/2?format=serialized", nil))
	registered := httptest.NewRecorder()
	r.ServeHTTP(registered, httptest.NewRequest("POST", "/subjects/invoices-value/versions", w.Body))
	const third = "\x00\x00\x00\x00\x03"
	if got := r.Decode(third + data[len(third):]); got != r.Decode(data) {
		t.Errorf("%s: %q", registered.Body, got)
	}
}
