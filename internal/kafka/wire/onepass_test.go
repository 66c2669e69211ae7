package wire

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"
)

// onePassMessages returns a new request or response of each kind that onepass.go knows.
func onePassMessages() []message {
	return []message{&kmsg.FetchRequest{}, &kmsg.FetchResponse{}, &kmsg.ProduceRequest{}, &kmsg.ProduceResponse{}, &kmsg.MetadataResponse{}, &kmsg.ApiVersionsResponse{}}
}

type message interface {
	Key() int16
	MaxVersion() int16
	SetVersion(int16)
	GetVersion() int16
	AppendTo([]byte) []byte
	ReadFrom([]byte) error
}

func TestOnePassEqualsTheGeneralCodec(t *testing.T) {
	for kind, m := range onePassMessages() {
		m.SetVersion(m.MaxVersion())
		onlyDecoded := m.Key() == kmsg.Metadata.Int16() || m.Key() == kmsg.ApiVersions.Int16()
		if _, ok := appendOnePass(nil, m); ok == onlyDecoded || !compareDecoders(t, m, m.GetVersion(), m.AppendTo(nil)) {
			t.Errorf("%T: an empty message needs the general codec", m)
		}
		used := onePassMessages()[kind] // has the content of earlier messages
		rapid.Check(t, func(t *rapid.T) {
			m := onePassMessages()[kind]
			fillRarely(t, reflect.ValueOf(m).Elem())
			m.SetVersion(m.MaxVersion() - rapid.SampledFrom([]int16{0, 0, 0, 1, 4}).Draw(t, "older"))
			body := m.AppendTo(nil)
			if got, ok := appendOnePass([]byte("x"), m); ok {
				if !bytes.Equal(got[1:], body) {
					t.Fatalf("%T %+v:\n%x, want\n%x", m, m, got[1:], body)
				}
			}
			if compareDecoders(t, m, m.GetVersion(), body) {
				used.SetVersion(m.GetVersion())
				if _, ok := decodeOnePass(used, body); !ok || !bytes.Equal(used.AppendTo(nil), body) {
					t.Fatalf("%T %+v: decoded as %+v into used memory", m, m, used)
				}
			}
			for range rapid.IntRange(1, 2).Draw(t, "damage") {
				at := rapid.IntRange(0, len(body)-1).Draw(t, "at")
				if rapid.Bool().Draw(t, "cut") {
					body = body[:at+1]
				} else {
					body[at] = rapid.SampledFrom([]byte{0, 1, 2, 0x7f, 0x80, 0xff}).Draw(t, "byte")
				}
			}
			compareDecoders(t, m, m.GetVersion(), body)
		})
	}
}

func FuzzOnePass(f *testing.F) {
	for kind, m := range onePassMessages() {
		m.SetVersion(m.MaxVersion())
		f.Add(kind, int16(1), m.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, kind int, older int16, body []byte) {
		m := onePassMessages()[uint(kind)%4]
		compareDecoders(t, m, m.MaxVersion()-older&3, body)
	})
}

// compareDecoders fails if the one-pass decoder accepts a body and the general one does not, or if their
// results differ. It reports whether the one-pass decoder accepted the body.
func compareDecoders(t interface{ Fatalf(string, ...any) }, like message, version int16, body []byte) bool {
	decoders := [2]message{}
	for i := range decoders {
		decoders[i] = reflect.New(reflect.TypeOf(like).Elem()).Interface().(message)
		decoders[i].SetVersion(version)
	}
	fast, general := decoders[0], decoders[1]
	rest, ok := decodeOnePass(fast, body)
	if !ok {
		return false
	}
	shape := responseShape(like.Key())
	if _, request := like.(kmsg.Request); request {
		shape = requestShape(like.Key())
	}
	err := guard(shape, body, version, flexible(like.Key(), version))
	if err != nil && !errors.Is(err, errTrailing) || errors.Is(err, errTrailing) != (len(rest) > 0) {
		t.Fatalf("%T v%d: one pass leaves %d bytes, the general decoder says: %v", like, version, len(rest), err)
	}
	if err := general.ReadFrom(body); err != nil {
		t.Fatalf("%T v%d: one pass accepts what kmsg rejects: %v", like, version, err)
	}
	if !reflect.DeepEqual(fast, general) {
		t.Fatalf("%T v%d:\n%s, want\n%s", like, version, fmt.Sprintf("%#v", fast), fmt.Sprintf("%#v", general))
	}
	return true
}

// fillRarely sets the fields of a message. Most have their default value, so that both ways are tested.
func fillRarely(t *rapid.T, v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		if d, ok := v.Addr().Interface().(interface{ Default() }); ok {
			d.Default()
		}
		if tags, ok := v.Addr().Interface().(*kmsg.Tags); ok {
			if rapid.IntRange(0, 60).Draw(t, "tags") == 60 {
				tags.Set(77, []byte("unknown"))
			}
			return
		}
		for i := range v.NumField() {
			fillRarely(t, v.Field(i))
		}
	case reflect.Slice:
		n := rapid.SampledFrom([]int{-1, 0, 1, 1, 1, 2}).Draw(t, "length")
		if v.Type().Elem().Kind() == reflect.Uint8 && n > 0 {
			n = rapid.SampledFrom([]int{1, 126, 127, 128, 20000}).Draw(t, "size")
		}
		if n < 0 {
			return
		}
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := 0; i < n && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			fillRarely(t, v.Index(i))
		}
	case reflect.Pointer:
		if rapid.IntRange(0, 4).Draw(t, "set") == 4 {
			v.Set(reflect.New(v.Type().Elem()))
			fillRarely(t, v.Elem())
		}
	case reflect.String:
		v.SetString(rapid.SampledFrom([]string{"", "", "rack"}).Draw(t, "string"))
	case reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		if x := rapid.SampledFrom([]int64{-2, 0, 1, 7, math.MaxInt8}).Draw(t, "number"); x != -2 && v.CanSet() {
			v.SetInt(x)
		}
	case reflect.Array:
		if rapid.Bool().Draw(t, "id") {
			v.Index(3).SetUint(9)
		}
	}
}
