package formula

import (
	"math/big"
	"strings"
)

// Total is the range in which a sum must be. The zero value is 0.
type Total struct {
	least, most big.Rat
	// slack allows for a service that adds fractions as floats.
	slack big.Rat
}

// Add adds an amount. One that is not sure may count or not.
func (t *Total) Add(n *big.Rat, sure bool) {
	if sure || n.Sign() < 0 {
		t.least.Add(&t.least, n)
	}
	if sure || n.Sign() > 0 {
		t.most.Add(&t.most, n)
	}
	if !n.IsInt() {
		share := new(big.Rat).Abs(n)
		t.slack.Add(&t.slack, share.Mul(share, big.NewRat(1, 1e9)))
	}
}

// Allows reports whether the sum can be n.
func (t *Total) Allows(n *big.Rat) bool {
	return new(big.Rat).Sub(&t.least, &t.slack).Cmp(n) <= 0 && n.Cmp(new(big.Rat).Add(&t.most, &t.slack)) <= 0
}

// Excess returns by how much a sum that is not allowed is too high. It is negative if the sum is too low.
func (t *Total) Excess(n *big.Rat) *big.Rat {
	if n.Cmp(&t.least) < 0 {
		return new(big.Rat).Sub(n, &t.least)
	}
	return new(big.Rat).Sub(n, &t.most)
}

func (t *Total) String() string {
	if t.least.Cmp(&t.most) == 0 {
		return Decimal(&t.least)
	}
	return Decimal(&t.least) + " to " + Decimal(&t.most)
}

// Decimal formats a number without needless zeros.
func Decimal(n *big.Rat) string {
	return strings.TrimSuffix(strings.TrimRight(n.FloatString(9), "0"), ".")
}
