package clean

import (
	"math/bits"
	"strconv"
	"strings"
)

// Ratio is a fraction in parts per billion, because the engine uses no floating-point numbers.
type Ratio uint64

// One is the ratio 1.
const One Ratio = 1_000_000_000

// DefaultLoadFactor is the default of log.cleaner.io.buffer.load.factor.
const DefaultLoadFactor = One * 9 / 10

// ParseRatio reads a decimal from 0 to 1 as Java prints it, such as 0.5 or 1.0E-4. Digits
// after the ninth are dropped.
func ParseRatio(s string) (Ratio, bool) {
	whole, frac, _ := strings.Cut(strings.TrimSpace(s), ".")
	if digits, exponent, small := strings.Cut(frac, "E-"); small {
		zeros, err := strconv.Atoi(exponent)
		if err != nil || zeros < 1 {
			return 0, false
		}
		whole, frac = "0", strings.Repeat("0", min(zeros-1, 9))+whole+digits
	}
	if whole+frac == "" {
		return 0, false
	}
	var r Ratio
	for _, c := range []byte(whole) {
		if c < '0' || c > '9' || r > 1 {
			return 0, false
		}
		r = r*10 + Ratio(c-'0')
	}
	r *= One
	unit := One
	for _, c := range []byte(frac) {
		if c < '0' || c > '9' {
			return 0, false
		}
		unit /= 10
		r += unit * Ratio(c-'0')
	}
	return r, r <= One
}

// of returns n times the ratio, rounded down.
func (r Ratio) of(n int64) int64 {
	hi, lo := bits.Mul64(uint64(n), uint64(r))
	q, _ := bits.Div64(hi, lo, uint64(One))
	return int64(q)
}

// less reports whether a/b is less than c/d.
func less(a, b, c, d uint64) bool {
	lhi, llo := bits.Mul64(a, d)
	rhi, rlo := bits.Mul64(c, b)
	return lhi < rhi || lhi == rhi && llo < rlo
}
