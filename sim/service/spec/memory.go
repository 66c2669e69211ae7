package spec

import (
	"cmp"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"trial/sim/service/project"
)

// leastMemoryLimit is the smallest limit that Docker accepts.
const leastMemoryLimit = 6 << 20

// memoryLimit reads a size as Compose does, where 1m is 1024 times 1024 bytes. It also takes the 128Mi of Kubernetes.
func (v value) memoryLimit(s *Service) {
	text := v.text()
	if strings.HasSuffix(text, "i") {
		text += "B"
	}
	var n types.UnitBytes
	switch err := n.DecodeMapstructure(text); {
	case err != nil || n != 0 && n < leastMemoryLimit:
		v.failf("%q is not a size of at least 6m; write one with its unit, such as 256m or 1.5g", v.text())
	case s.MemoryLimit != 0 && s.MemoryLimit != int64(n):
		v.failf("mem_limit and deploy.resources.limits.memory differ; keep one of them")
	}
	s.MemoryLimit = int64(n)
}

// resources reads deploy.resources. Reservations only choose a host.
func (v value) resources(s *Service) {
	notSimulated := func(v value) { v.notef("the memory limit is the only resource limit that Trial simulates") }
	v.fields("resources", fields{
		"limits": func(v value) {
			v.fields("limits", fields{"memory": func(v value) { v.memoryLimit(s) }, "cpus": notSimulated, "pids": notSimulated})
		},
		"reservations": nil,
	})
}

// memoryLimitOf returns the limit of a service of a Compose file, or 0. compose-go has checked that its two keys agree.
func memoryLimitOf(at Place, c *project.Service) (int64, error) {
	limit := c.MemLimit
	if c.Deploy != nil && c.Deploy.Resources.Limits != nil {
		limit = cmp.Or(c.Deploy.Resources.Limits.MemoryBytes, limit)
	}
	if limit > 0 && limit < leastMemoryLimit {
		return 0, at.Errorf("the memory limit of %s is %d bytes; write at least 6m, with its unit, such as 256m", c.Name, limit)
	}
	return max(int64(limit), 0), nil
}
