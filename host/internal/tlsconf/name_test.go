package tlsconf

import (
	"encoding/asn1"
	"testing"
)

// The names are those of Java's X500Principal.getName.
func TestNamesAreWrittenAsJavaDoes(t *testing.T) {
	oid := func(n ...int) asn1.ObjectIdentifier { return n }
	cn, ou := oid(2, 5, 4, 3), oid(2, 5, 4, 11)
	typed := func(oid asn1.ObjectIdentifier, tag int, s string) attribute {
		return attribute{oid, asn1.RawValue{Tag: tag, Bytes: []byte(s)}}
	}
	text := func(oid asn1.ObjectIdentifier, s string) attribute { return typed(oid, asn1.TagUTF8String, s) }
	one := func(a attribute) []attributesSET { return []attributesSET{{a}} }
	for _, x := range []struct {
		name []attributesSET
		want string
	}{
		{[]attributesSET{{text(oid(2, 5, 4, 6), "DE")}, {text(oid(2, 5, 4, 8), "Bayern")}, {text(oid(2, 5, 4, 7), "München")}, {text(oid(2, 5, 4, 10), "A, B & Co.")}, {text(ou, "x")}, {text(cn, "alice")}},
			`CN=alice,OU=x,O=A\, B & Co.,L=München,ST=Bayern,C=DE`},
		{[]attributesSET{{text(oid(0, 9, 2342, 19200300, 100, 1, 25), "com")}, {text(oid(0, 9, 2342, 19200300, 100, 1, 1), "u1")}, {text(oid(2, 5, 4, 9), "Main St")}},
			"STREET=Main St,UID=u1,DC=com"},
		{[]attributesSET{{typed(oid(1, 2, 840, 113549, 1, 9, 1), asn1.TagIA5String, "a@b.c")}, {typed(oid(2, 5, 4, 5), asn1.TagPrintableString, "42")}, {text(cn, "x")}},
			"CN=x,2.5.4.5=#13023432,1.2.840.113549.1.9.1=#16056140622e63"},
		{[]attributesSET{{text(cn, "x"), text(ou, "y")}, {text(cn, ` #a+b=c<d>e;f"g\h `)}}, `CN=\ \#a\+b\=c\<d\>e\;f\"g\\h\ ,CN=x+OU=y`},
		{one(text(cn, "  ")), `CN=\ \ `},
		{one(text(cn, "")), "CN="},
		{one(text(cn, "a\x00b\r")), "CN=a\\00b\\\r"},
		{one(typed(cn, asn1.TagBMPString, "\x00a\x00b")), `CN=\00a\00b`},
		{one(typed(cn, asn1.TagT61String, "caf\xe9")), "CN=caf\ufffd"},
		{one(typed(cn, asn1.TagOctetString, "ab")), "CN=#04026162"},
		{one(typed(cn, asn1.TagNumericString, "123")), "CN=#1203313233"},
		{nil, ""},
	} {
		der, err := asn1.Marshal(x.name)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := distinguishedName(der); err != nil || got != x.want {
			t.Errorf("got %q %v, want %q", got, err, x.want)
		}
	}
}
