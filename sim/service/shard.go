package service

import (
	"fmt"
	"strconv"
	"strings"
)

// Shard is one of several parts of a search. The zero value is the whole search.
type Shard struct {
	Number int `json:"number"` // from 1
	Of     int `json:"of"`
}

const mostShards = 1000

// ParseShard reads a text such as 2/4. Some CI systems count from 0, as hunts do, so 0/4 is another name of 4/4.
func ParseShard(text string) (Shard, error) {
	first, second, _ := strings.Cut(text, "/")
	n, err1 := strconv.Atoi(first)
	of, err2 := strconv.Atoi(second)
	if err1 != nil || err2 != nil || of < 1 || of > mostShards || n < 0 || n > of {
		return Shard{}, fmt.Errorf("expected INDEX/TOTAL, such as 1/4 to 4/4, with at most %d shards", mostShards)
	}
	return Shard{(n+of-1)%of + 1, of}, nil
}

func (s Shard) String() string { return fmt.Sprintf("%d/%d", s.Number, s.Of) }

// Has reports whether the item with an index belongs to the shard.
func (s Shard) Has(i int) bool { return s.Of == 0 || i%s.Of == s.Number-1 }

// IsLast reports whether the shard has the work that cannot be divided. The last one has the fewest items.
func (s Shard) IsLast() bool { return s.Number == s.Of }

// own gives all odd records to the first shard, because dense rounds need the results of the single ones.
func (s Shard) own(list []Situation) (own []Situation) {
	for i, x := range list {
		if x.isOddAlone() || x.IsOddAmongOthers() {
			i = 0
		}
		if s.Has(i) {
			own = append(own, x)
		}
	}
	return own
}

// aims returns a shard's share of the situations that aim at handlers. It knows only the handlers of its own runs, and the most
// promising ones are not spread evenly. So it takes twice its part.
func (s Shard) aims(all int) int { return min(all, max(2*all/max(s.Of, 1), 1)) }
