// Package javahash has the iteration order of Java's hash tables. Kafka's assignors iterate over
// them, so the order decides which member gets a partition.
//
// # Invariants
//
//   - the same calls in the same order give the same iteration order as in Java
//
// Not here: buckets that java.util.HashMap has converted to trees (nine keys or more in one bucket
// of a table of 64 or more). Here their keys stay in insertion order.
package javahash

import "unicode/utf16"

// String returns the hash code of a java.lang.String.
func String(s string) int32 {
	h := int32(0)
	for _, r := range s {
		if hi, lo := utf16.EncodeRune(r); hi != 0xfffd {
			h = 31*(31*h+hi) + lo
		} else {
			h = 31*h + r
		}
	}
	return h
}

// Int returns the hash code of a java.lang.Integer.
func Int(i int32) int32 { return i }

// Compare orders strings as java.lang.String does, by UTF-16 code units. The result differs from
// the order of bytes only for characters above U+FFFF.
func Compare(a, b string) int {
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	switch {
	case i == len(a) || i == len(b):
		return len(a) - len(b)
	case a[i] < 0xee || b[i] < 0xee: // the first byte of U+E000, the first character that is above the surrogates in UTF-16
		return int(a[i]) - int(b[i])
	}
	x, y := utf16.Encode([]rune(a[start(a, i):])), utf16.Encode([]rune(b[start(b, i):]))
	for k := range min(len(x), len(y)) {
		if x[k] != y[k] {
			return int(x[k]) - int(y[k])
		}
	}
	return len(x) - len(y)
}

// start returns the index where the character of byte i begins.
func start(s string, i int) int {
	for i > 0 && s[i]&0xc0 == 0x80 {
		i--
	}
	return i
}
