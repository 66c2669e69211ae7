package linux

import "testing"

func TestOnlyAHeaderMakesACallConditional(t *testing.T) {
	for rest, want := range map[string]bool{"if-none-match: *\r\n\r\n": true, "If-Match: x\r\n\r\n": true, "Host: s3\r\n\r\nIf-Match: x": false} {
		text := withCondition("PUT /a", []byte("PUT /a HTTP/1.1\r\n"+rest))
		if wholeWords("conditional PUT").MatchString(text) != want || !wholeWords("PUT /a").MatchString(text) {
			t.Errorf("%q gives %q", rest, text)
		}
	}
}
