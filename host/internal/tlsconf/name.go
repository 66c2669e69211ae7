package tlsconf

import (
	"encoding/asn1"
	"encoding/hex"
	"slices"
	"strings"
)

// attribute is a part of a distinguished name, as in CN=alice.
type attribute struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue
}

// attributesSET is a list of attributes that belong together; asn1 needs the end of the name.
type attributesSET []attribute

// keywords are the attributes that RFC 2253 names; others are written with their number.
var keywords = map[string]string{
	"2.5.4.3": "CN", "2.5.4.6": "C", "2.5.4.7": "L", "2.5.4.8": "ST", "2.5.4.9": "STREET", "2.5.4.10": "O", "2.5.4.11": "OU",
	"0.9.2342.19200300.100.1.25": "DC", "0.9.2342.19200300.100.1.1": "UID",
}

// distinguishedName formats the subject of a certificate as Java does (X500Principal.getName), which Kafka uses as
// principal.
func distinguishedName(subject []byte) (string, error) {
	var name []attributesSET
	if _, err := asn1.Unmarshal(subject, &name); err != nil {
		return "", err
	}
	slices.Reverse(name)
	sets := make([]string, len(name))
	for i, set := range name {
		parts := make([]string, len(set))
		for k, a := range set {
			parts[k] = a.String()
		}
		sets[i] = strings.Join(parts, "+")
	}
	return strings.Join(sets, ","), nil
}

func (a attribute) String() string {
	keyword := keywords[a.Type.String()]
	if keyword == "" || !isText(a.Value) {
		if keyword == "" {
			keyword = a.Type.String()
		}
		return keyword + "=#" + hex.EncodeToString(a.Value.FullBytes)
	}
	return keyword + "=" + escape(strings.ToValidUTF8(string(a.Value.Bytes), "\ufffd"))
}

// isText reports whether a value has one of the types that Java writes as text.
func isText(v asn1.RawValue) bool {
	return v.Class == asn1.ClassUniversal && slices.Contains([]int{asn1.TagUTF8String, asn1.TagPrintableString, asn1.TagT61String, asn1.TagIA5String,
		asn1.TagGeneralString, asn1.TagBMPString}, v.Tag)
}

// escape puts a backslash before special characters, and before spaces at the start and at the end.
func escape(text string) string {
	var b strings.Builder
	start := len(text) - len(strings.TrimLeft(text, " \r"))
	end := len(strings.TrimRight(text, " \r"))
	for i, c := range text {
		switch {
		case c == 0:
			b.WriteString(`\00`)
			continue
		case strings.ContainsRune(",=+<>#;\"\\", c), i < start, i >= end:
			b.WriteByte('\\')
		}
		b.WriteRune(c)
	}
	return b.String()
}
