package effect

import (
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"html"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/klauspost/compress/zstd"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
)

// Each decoder here returns its input unless all of it is valid, because a part of rec-12 could be rec-1.

// mostInflated bounds the memory for one body. A larger one has no ids, so its records count as missing.
const mostInflated = 256 << 20

// inflated undoes a compression. It goes by the content, because an uploaded file has no Content-Encoding.
func inflated(data string) string {
	var r io.Reader
	var err error
	switch in := strings.NewReader(data); {
	case strings.HasPrefix(data, "\x1f\x8b"):
		r, err = gzip.NewReader(in)
	case strings.HasPrefix(data, "\x28\xb5\x2f\xfd"):
		r, err = zstd.NewReader(in, zstd.WithDecoderConcurrency(1)) // it then has no goroutine, and needs no Close
	case strings.HasPrefix(data, "\x78"):
		r, err = zlib.NewReader(in)
	}
	if r == nil || err != nil {
		return data
	}
	content, err := io.ReadAll(io.LimitReader(r, mostInflated+1))
	if err != nil || len(content) > mostInflated {
		return data
	}
	return string(content)
}

var escapes = regexp.MustCompile(`(?:%[[:xdigit:]]{2})+|(?:\\u[[:xdigit:]]{4}|\\["\\/bfnrt])+|&#?\w+;`)

// unescaped undoes one layer of the escapes of URLs, JSON and XML.
func unescaped(text string) string {
	if !strings.ContainsAny(text, `%\&`) {
		return text
	}
	return escapes.ReplaceAllStringFunc(text, func(escape string) (plain string) {
		switch escape[0] { // the expression matches only valid ones
		case '%':
			plain, _ = url.PathUnescape(escape)
		case '\\':
			_ = json.Unmarshal([]byte(`"`+escape+`"`), &plain)
		default:
			plain = html.UnescapeString(escape)
		}
		return plain
	})
}

var (
	// base64Word includes the further lines of a wrapped text.
	base64Word  = regexp.MustCompile(`(?:[\w+/-]{60,76}\r?\n)+[\w+/-]*=*|[\w+/-]{6,}=*`)
	base64Plain = strings.NewReplacer("-", "+", "_", "/", "=", "")
)

// withoutBase64 replaces the words and the segments of paths that are the Base64 of a text.
func withoutBase64(text string) string {
	return base64Word.ReplaceAllStringFunc(text, func(word string) string {
		if plain := fromBase64(word); plain != word && word != text {
			return " " + plain + " " // it must not join the next word
		} else if plain != word {
			return plain
		}
		return strings.Join(xslices.Map(strings.Split(word, "/"), fromBase64), "/")
	})
}

func fromBase64(word string) string {
	data, err := base64.RawStdEncoding.Strict().DecodeString(base64Plain.Replace(word))
	text := inflated(string(data))
	if err != nil || !isText(text) {
		return word
	}
	return text
}

func isText(data string) bool {
	return !strings.ContainsFunc(data, func(c rune) bool { return c == unicode.ReplacementChar || unicode.IsControl(c) && !unicode.IsSpace(c) })
}

// partsOf returns the body of a call with its parts decoded, and their contents by name. These are nil unless it is multipart.
func partsOf(call promise.Record) (string, url.Values) {
	_, params, _ := mime.ParseMediaType(call.Header("Content-Type"))
	if params["boundary"] == "" {
		return call.Value, nil
	}
	var lines []string
	parts, fields := multipart.NewReader(strings.NewReader(call.Value), params["boundary"]), url.Values{}
	for {
		part, err := parts.NextPart()
		if err == io.EOF { // a wrapped EOF means that the body is cut off
			return strings.Join(lines, "\n\n"), fields
		} else if err != nil {
			return call.Value, nil
		}
		data, err := io.ReadAll(part)
		if err != nil {
			return call.Value, nil
		}
		content := inflated(string(data))
		if strings.EqualFold(part.Header.Get("Content-Transfer-Encoding"), "base64") {
			content = fromBase64(content)
		}
		for _, name := range slices.Sorted(maps.Keys(part.Header)) {
			lines = append(lines, name+": "+part.Header.Get(name))
		}
		lines = append(lines, content)
		fields.Add(part.FormName(), content)
	}
}

// formAsJSON returns the fields of a form as an object, in which a selector finds them. It lacks the query, so that a selector
// can tell a call that stores a record from one that asks for it.
func formAsJSON(call promise.Record) string {
	_, fields := partsOf(call)
	if fields == nil {
		fields, _ = url.ParseQuery(call.Value) // it leaves out what is no field
	}
	object := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		values := xslices.Map(fields[name], asJSON)
		object[name] = values
		if len(values) == 1 {
			object[name] = values[0]
		}
	}
	text, _ := json.Marshal(object) // all values are valid
	return string(text)
}

func asJSON(text string) any {
	if json.Valid([]byte(text)) {
		return json.RawMessage(text)
	}
	return text
}
