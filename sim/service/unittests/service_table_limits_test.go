package unittests_test

import (
	"strings"
	"testing"

	"trial/sim/service"
)

func TestRowsForLimitsFollowTheMap(t *testing.T) {
	const absent, rareAdvice, likelyAdvice, likelyRequired = "absent", "rare, advisory", "likely, advisory", "likely, required"
	for _, c := range []struct {
		row, want string
		change    func(*service.Service)
	}{
		{"may not write for", likelyRequired, func(*service.Service) {}},
		{"may not write for", absent, func(s *service.Service) { s.Writes = nil }},
		{"may not write for", rareAdvice, func(s *service.Service) { s.Requests = []string{"share-fetch"} }},
		{"may not consume", likelyAdvice, func(*service.Service) {}},
		{"password is wrong", absent, func(*service.Service) {}},
		{"password is wrong", likelyAdvice, func(s *service.Service) { s.LogsIn = true }},
		{"its outputs stall", absent, func(*service.Service) {}},
		{"its outputs stall", likelyAdvice, func(s *service.Service) { s.MemoryLimit = 256 << 20 }},
		{"its outputs stall", rareAdvice, func(s *service.Service) { s.MemoryLimit = 1 << 30 }},
		{"its outputs stall", likelyAdvice, func(s *service.Service) { s.MemoryLimit, s.Library = 1<<30, javaLibrary }},
		{"its outputs stall", absent, func(s *service.Service) { s.MemoryLimit = 2 << 30 }},
	} {
		s, m := shop(service.AllFaults)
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
