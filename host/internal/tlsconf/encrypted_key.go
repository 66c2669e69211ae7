package tlsconf

import (
	"bytes"
	"crypto/cipher"
	"crypto/des"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"slices"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

// encryptedKey is an EncryptedPrivateKeyInfo (RFC 5958).
type encryptedKey struct {
	Algorithm pkix.AlgorithmIdentifier
	Data      []byte
}

var (
	oidPBES2     = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 5, 13}
	oidPBKDF2    = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 5, 12}
	oidTripleDES = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 1, 3}

	errDamagedKey = errors.New("the key is damaged")
	errKeyCipher  = errors.New("this broker does not have its cipher; encrypt it with openssl pkcs8 -topk8 -v2 aes-256-cbc")
)

// DecryptKey decrypts a private key in PKCS#8.
func DecryptKey(der []byte, password string) (any, error) {
	var key encryptedKey
	if _, err := asn1.Unmarshal(der, &key); err != nil {
		return nil, errDamagedKey
	}
	if err := checkIterations(der, maxIterations); err != nil {
		return nil, err
	}
	switch {
	case key.Algorithm.Algorithm.Equal(oidTripleDES):
		return key.tripleDES(password)
	case !key.Algorithm.Algorithm.Equal(oidPBES2):
		return nil, errKeyCipher
	}
	var params struct{ Hash, Cipher pkix.AlgorithmIdentifier }
	if _, err := asn1.Unmarshal(key.Algorithm.Parameters.FullBytes, &params); err != nil {
		return nil, errDamagedKey
	}
	if !params.Hash.Algorithm.Equal(oidPBKDF2) { // Java has no scrypt, which takes as much memory as the key says
		return nil, errKeyCipher
	}
	return decryptPBES2(der, password)
}

// decryptPBES2 calls the library, which panics if the length of the data or of the initialization vector does not fit the cipher.
func decryptPBES2(der []byte, password string) (key any, err error) {
	defer func() {
		if recover() != nil {
			key, err = nil, errDamagedKey
		}
	}()
	return pkcs8.ParsePKCS8PrivateKey(der, []byte(password))
}

// tripleDES decrypts a key of openssl pkcs8 -v1 PBE-SHA1-3DES. Guides for Kafka recommend this, because Java 17 cannot read
// keys with PBES2. The libraries have the cipher only within PKCS12 files.
func (k *encryptedKey) tripleDES(password string) (any, error) {
	var params struct {
		Salt       []byte
		Iterations int
	}
	if _, err := asn1.Unmarshal(k.Algorithm.Parameters.FullBytes, &params); err != nil || params.Iterations < 1 || len(k.Data)%des.BlockSize != 0 {
		return nil, errDamagedKey
	}
	block, err := des.NewTripleDESCipher(derive(password, params.Salt, params.Iterations, 1, 24))
	if err != nil {
		return nil, err
	}
	plain := make([]byte, len(k.Data))
	cipher.NewCBCDecrypter(block, derive(password, params.Salt, params.Iterations, 2, des.BlockSize)).CryptBlocks(plain, k.Data)
	key, err := x509.ParsePKCS8PrivateKey(plain) // it ignores the padding
	if err != nil {
		return nil, errors.New("incorrect password")
	}
	return key, nil
}

// derive makes a key (purpose 1) or an initialization vector (2) from a password, with SHA-1 (RFC 7292, appendix B.2).
func derive(password string, salt []byte, iterations int, purpose byte, size int) (out []byte) {
	const width = sha1.BlockSize
	fill := func(b []byte) []byte { // repeats b up to a multiple of the width
		n := (len(b) + width - 1) / width * width
		return bytes.Repeat(b, n/max(len(b), 1)+1)[:n]
	}
	var wide []byte
	for _, c := range append(utf16.Encode([]rune(password)), 0) {
		wide = append(wide, byte(c>>8), byte(c))
	}
	input := slices.Concat(fill(salt), fill(wide))
	for len(out) < size {
		sum := sha1.Sum(slices.Concat(fill([]byte{purpose}), input))
		for range iterations - 1 {
			sum = sha1.Sum(sum[:])
		}
		out = append(out, sum[:]...)
		addend := fill(sum[:])
		for block := range slices.Chunk(input, width) { // block += addend + 1
			for i, carry := width-1, 1; i >= 0; i-- {
				carry += int(block[i]) + int(addend[i])
				block[i], carry = byte(carry), carry>>8
			}
		}
	}
	return out[:size]
}
