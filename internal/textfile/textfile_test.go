package textfile

import "testing"

func TestTextIsReadHoweverItWasSaved(t *testing.T) {
	const want = "plan 1\n# größer\n"
	for name, data := range map[string]string{
		"as it is": want, "byte order mark": "\xef\xbb\xbf" + want, "Windows": "plan 1\r\n# größer\r\n", "old Mac": "plan 1\r# größer\r",
		"UTF-16, little endian": "\xff\xfep\x00l\x00a\x00n\x00 \x001\x00\r\x00\n\x00#\x00 \x00g\x00r\x00\xf6\x00\xdf\x00e\x00r\x00\r\x00\n\x00",
		"UTF-16 without a mark": "p\x00l\x00a\x00n\x00 \x001\x00\n\x00#\x00 \x00g\x00r\x00\xf6\x00\xdf\x00e\x00r\x00\n\x00",
		"UTF-16, big endian":    "\xfe\xff\x00p\x00l\x00a\x00n\x00 \x001\x00\n\x00#\x00 \x00g\x00r\x00\xf6\x00\xdf\x00e\x00r\x00\n",
	} {
		if got := Text(data); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
