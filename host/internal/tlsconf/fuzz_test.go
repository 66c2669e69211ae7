package tlsconf

import (
	"crypto"
	"crypto/sha1"
	"crypto/x509"
	"encoding/asn1"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"

	"trial/sim/testkit/tlstest"
)

func testdata(t testing.TB, name string) []byte {
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// readBoth reads bytes as key store and as trust store. What is accepted must be usable.
func readBoth(t *testing.T, s store, data []byte, keyPassword string) {
	if id, err := s.identityIn(data, keyPassword); err == nil && !belongs(id.key, id.certificate().Leaf) {
		t.Error("the key does not belong to the certificate")
	}
	if list, err := s.trustedIn(data); err == nil && (len(list) == 0 || slices.Contains(list, nil)) {
		t.Errorf("trusted: %v", list)
	}
}

// fuzzIterations skips inputs that are valid but slow.
const fuzzIterations = 20_000

func FuzzPEM(f *testing.F) {
	node := tlstest.NewCA(f, "ca").Issue(f, "node", []string{"localhost"}, nil)
	f.Add([]byte(node.KeyPEM(f) + node.PEM()))
	f.Add([]byte(strings.ReplaceAll(node.PEM()+node.KeyPEM(f), "\n", " ")))
	f.Add(testdata(f, "triple-des.pem"))
	f.Fuzz(func(t *testing.T, data []byte) { readBoth(t, store{kind: pemType}, data, "") })
}

func FuzzEncryptedKey(f *testing.F) {
	f.Add(pemBlocks(testdata(f, "triple-des.pem"), "PRIVATE KEY")[0].Bytes)
	for _, kdf := range []pkcs8.KDFOpts{pkcs8.PBKDF2Opts{SaltSize: 8, IterationCount: 1, HMACHash: crypto.SHA256},
		pkcs8.ScryptOpts{SaltSize: 8, CostParameter: 2, BlockSize: 1, ParallelizationParameter: 1}} {
		der, err := pkcs8.MarshalPrivateKey(tlstest.NewCA(f, "ca").Key, []byte("keypass"), &pkcs8.Opts{Cipher: pkcs8.AES128CBC, KDFOpts: kdf})
		if err != nil {
			f.Fatal(err)
		}
		f.Add(der)
	}
	f.Fuzz(func(t *testing.T, der []byte) {
		if checkIterations(der, fuzzIterations) != nil {
			return
		}
		if key, err := DecryptKey(der, "keypass"); err == nil && key == nil {
			t.Error("no key and no error")
		}
	})
}

func FuzzJKS(f *testing.F) {
	for _, name := range []string{"both.jks", "truststore.jks"} {
		data := testdata(f, name)
		f.Add(data[4 : len(data)-sha1.Size])
	}
	f.Fuzz(func(t *testing.T, content []byte) { // with a right checksum, so that the entries are used
		readBoth(t, store{kind: "JKS"}, slices.Concat([]byte("\xfe\xed\xfe\xed"), content, make([]byte, sha1.Size)), "keypass")
	})
}

func FuzzPKCS12(f *testing.F) {
	ca := tlstest.NewCA(f, "ca")
	node := ca.Issue(f, "node", nil, nil)
	for _, e := range []*pkcs12.Encoder{pkcs12.Passwordless, pkcs12.Modern.WithIterations(1), pkcs12.LegacyDES.WithIterations(1), pkcs12.LegacyRC2.WithIterations(1)} {
		keys, err := e.Encode(node.Key, node.X509, []*x509.Certificate{ca.X509}, "")
		if err != nil {
			f.Fatal(err)
		}
		trusted, err := e.EncodeTrustStore([]*x509.Certificate{ca.X509}, "")
		if err != nil {
			f.Fatal(err)
		}
		f.Add(keys)
		f.Add(trusted)
		f.Add(withoutMAC(f, keys))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if checkIterations(data, fuzzIterations) == nil {
			readBoth(t, store{kind: "PKCS12"}, data, "")
		}
	})
}

// withoutMAC removes the checksum of a PKCS12 file, which would hide the encrypted parts from the fuzzer.
func withoutMAC(t testing.TB, data []byte) []byte {
	var file struct {
		Version int
		Content asn1.RawValue
	}
	_, err := asn1.Unmarshal(data, &file)
	if err == nil {
		data, err = asn1.Marshal(file)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data
}

var escaped = regexp.MustCompile(`(?s)\\.`)

// A value cannot add attributes to a name, with which one client could get the principal of another.
func FuzzNames(f *testing.F) {
	f.Add(tlstest.NewCA(f, "a,O=b+c\\").X509.RawSubject)
	f.Add(tlstest.NewCA(f, "ca").Issue(f, " #é\x00 ", nil, nil).X509.RawSubject)
	f.Fuzz(func(t *testing.T, subject []byte) {
		text, err := distinguishedName(subject)
		if err != nil {
			return
		}
		var name []attributesSET
		if _, err := asn1.Unmarshal(subject, &name); err != nil {
			t.Fatal(err)
		}
		bare := escaped.ReplaceAllString(text, "")
		if strings.Count(bare, "=") != len(slices.Concat(name...)) || strings.Count(bare, ",") != max(len(name)-1, 0) {
			t.Errorf("%q is the name of %v", text, name)
		}
	})
}

// A file says how often its password is hashed. A large number is refused before the work begins.
func TestEndlessHashingIsRefused(t *testing.T) {
	key := encryptedKey{Data: make([]byte, 8)}
	params, err := asn1.Marshal(struct {
		Salt       []byte
		Iterations int64
	}{[]byte("salt"), 1 << 40})
	if err != nil {
		t.Fatal(err)
	}
	key.Algorithm.Algorithm, key.Algorithm.Parameters.FullBytes = oidTripleDES, params
	der, err := asn1.Marshal(key)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := DecryptKey(der, "keypass"); err == nil || !strings.Contains(err.Error(), "more than 5000000 times") {
		t.Error(err)
	}
	if data := testdata(t, "both.p12"); checkIterations(data, 1000) == nil || checkIterations(data, maxIterations) != nil {
		t.Error("the iterations of keytool are not found, or are too many")
	}
}
