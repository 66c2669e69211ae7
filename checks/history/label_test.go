package history

import "testing"

func TestLabelShowsEachDifference(t *testing.T) {
	none := Label(0)
	labels := map[Label]string{}
	for name, l := range map[string]Label{
		"nothing": none, "an empty key": none.Key([]byte{}), "a key": none.Key([]byte("a")), "another key": none.Key([]byte("b")),
		"a header with null": none.Header("a", nil), "a header with an empty value": none.Header("a", []byte{}), "a header": none.Header("a", []byte("b")),
		"key and header": none.Key([]byte("a")).Header("a", nil), "a longer name": none.Header("ab", []byte{}),
		"a long value": ContentLabel(nil, make([]byte, 300)), "a longer one": ContentLabel(nil, make([]byte, 301)),
		"another long one": ContentLabel(nil, append(make([]byte, 299), 1)), "a long one with a key": ContentLabel([]byte("a"), make([]byte, 300)),
		"two headers": none.Header("a", nil).Header("b", nil), "their other order": none.Header("b", nil).Header("a", nil),
	} {
		if same, ok := labels[l]; ok {
			t.Errorf("%s has the label of %s", name, same)
		}
		labels[l] = name
	}
	if none.Key(nil) != 0 {
		t.Error("a record without key and headers has a label")
	}
}
