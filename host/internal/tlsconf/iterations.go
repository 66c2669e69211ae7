package tlsconf

import (
	"encoding/asn1"
	"fmt"
)

// maxIterations limits how often a password is hashed, as Java does (PKCS12KeyStore.MAX_ITERATION_COUNT). A file states this
// number itself, and a damaged one could keep a processor busy for years.
const maxIterations = 5_000_000

// maxDepth is more than the nesting of any PKCS12 file.
const maxDepth = 32

// checkIterations checks the numbers of iterations in a PKCS12 file or an encrypted key. In all their formats these are the
// integers after a salt, which is an octet string.
func checkIterations(der []byte, limit int64) error {
	if !iterationsWithin(der, limit, 0) {
		return fmt.Errorf("it is probably damaged: its password would be hashed more than %d times", limit)
	}
	return nil
}

func iterationsWithin(der []byte, limit int64, depth int) bool {
	for salted := false; len(der) > 0 && depth < maxDepth; {
		var v asn1.RawValue
		var err error
		if der, err = asn1.Unmarshal(der, &v); err != nil {
			return true // encrypted bytes, or an error that the library reports
		}
		octets := v.Class == asn1.ClassUniversal && v.Tag == asn1.TagOctetString
		if v.Class == asn1.ClassUniversal && v.Tag == asn1.TagInteger && salted {
			var n int64
			if _, err := asn1.Unmarshal(v.FullBytes, &n); err == nil && (n < 0 || n > limit) {
				return false
			}
		}
		if (v.IsCompound || octets && isSequence(v.Bytes)) && !iterationsWithin(v.Bytes, limit, depth+1) {
			return false
		}
		salted = salted || octets
	}
	return true
}

// isSequence reports whether bytes are one sequence, and so not a salt or a hash.
func isSequence(der []byte) bool {
	var v asn1.RawValue
	rest, err := asn1.Unmarshal(der, &v)
	return err == nil && len(rest) == 0 && v.Tag == asn1.TagSequence
}
