package textfile

import (
	"strings"
	"testing"
)

func TestTextIsReadHoweverItWasSaved(t *testing.T) {
	const want = "plan 1\n# größer\n"
	for name, data := range map[string]string{
		"as it is": want, "byte order mark": "\xef\xbb\xbf" + want, "Windows": "plan 1\r\n# größer\r\n", "old Mac": "plan 1\r# größer\r",
		"UTF-16, little endian": "\xff\xfep\x00l\x00a\x00n\x00 \x001\x00\r\x00\n\x00#\x00 \x00g\x00r\x00\xf6\x00\xdf\x00e\x00r\x00\r\x00\n\x00",
		"joined files":          "\ufeffplan 1\r\n\ufeff# größer\r\n",
		"UTF-16, big endian":    "\xfe\xff\x00p\x00l\x00a\x00n\x00 \x001\x00\n\x00#\x00 \x00g\x00r\x00\xf6\x00\xdf\x00e\x00r\x00\n",
	} {
		if got, err := UTF8(data); got != want || err != nil {
			t.Errorf("%s: %q, %v, want %q", name, got, err, want)
		}
	}
}

func TestNoByteIsReplaced(t *testing.T) {
	for _, data := range []string{"", "a", "\xff", "gr\xf6\xdfer", "a\n\ufffd", strings.Repeat("ö\xf6", 5000)} {
		for _, mark := range []string{"", "\ufeff"} {
			if got, err := CheckedText(mark + data); got != data || err != nil {
				t.Errorf("%q: %q, %v", mark+data, got, err)
			}
		}
	}
}

func TestOtherEncodingsAreRefusedByTheirLine(t *testing.T) {
	for data, want := range map[string]string{
		"a\r\n\xf6":                         "line 2 has a character in an old encoding",
		"\ufeffa\n\xc3":                     "line 2 has a character in an old encoding",
		strings.Repeat("ö\n", 999) + "\xf6": "line 1000 has a character in an old encoding",
		"a\x00\n\x00":                       "line 1 has a NUL byte",
		"\xff\xfe\x00\x00a\x00\x00\x00":     "line 1 has a NUL byte", // UTF-32
		"\xff\xfe\n\x00\x00\xd8a\x00":       "line 2 has a damaged UTF-16 character",
		"\xff\xfea\x00b":                    "line 1 has a damaged UTF-16 character",
	} {
		if _, err := UTF8(data); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, want %q", data, err, want)
		}
	}
}
