package service

import (
	"strings"
	"testing"
)

func TestRowsForLimitsFollowTheMap(t *testing.T) {
	const absent, rareAdvice, likelyAdvice, likelyRequired = "absent", "rare, advisory", "likely, advisory", "likely, required"
	for _, c := range []struct {
		row, want string
		change    func(*Service)
	}{
		{"may not write for", likelyRequired, func(*Service) {}},
		{"may not write for", absent, func(s *Service) { s.Writes = nil }},
		{"may not write for", rareAdvice, func(s *Service) { s.Requests = []string{"share-fetch"} }},
		{"may not consume", likelyAdvice, func(*Service) {}},
		{"password is wrong", absent, func(*Service) {}},
		{"password is wrong", likelyAdvice, func(s *Service) { s.LogsIn = true }},
		{"its outputs stall", absent, func(*Service) {}},
		{"its outputs stall", likelyAdvice, func(s *Service) { s.MemoryLimit = 256 << 20 }},
		{"its outputs stall", rareAdvice, func(s *Service) { s.MemoryLimit = 1 << 30 }},
		{"its outputs stall", likelyAdvice, func(s *Service) { s.MemoryLimit, s.Library = 1<<30, javaLibrary }},
		{"its outputs stall", absent, func(s *Service) { s.MemoryLimit = 2 << 30 }},
	} {
		s, m := shop(AllFaults)
		c.change(&m.Services[0])
		got := absent
		for _, x := range s.Situations(m, 1, false) {
			if strings.Contains(x.Name, c.row) {
				got = map[bool]string{true: "likely", false: "rare"}[x.Likely()] + map[bool]string{true: ", advisory", false: ", required"}[x.Advisory]
			}
		}
		if got != c.want {
			t.Errorf("%q is %s for %+v, want %s", c.row, got, m.Services[0], c.want)
		}
	}
}
