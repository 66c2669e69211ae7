//go:build linux && (amd64 || arm64)

package brokers

import (
	"fmt"
	"strings"
	"syscall"

	"trial/internal/data/xslices"
	"trial/sim/brokers/nodelog"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/world"
	"trial/sim/linux/supervisor"
)

// StartTool implements world.Tools.
func (b *brokers) StartTool(id int32, args []string, printed func(line string), exited func(cause string)) (kill func()) {
	n := b.nodes[id-1]
	if n.life == nil || n.software.java == nil {
		b.check(fmt.Errorf("%s cannot start: %s is no running node of a release of Apache Kafka", args[0], n.name))
		return func() {}
	}
	n.Wake()
	var log nodelog.Output
	during, ended := n.life, false
	p, err := n.Computer.Start(supervisor.Command{
		Args: []string{"/bin/sh", "-c", "exec " + n.values.Java + " " + strings.Join(xslices.Map(args, scenario.ShellWord), " ")},
		Env:  n.software.environment(), Dir: n.software.dir,
		Output: func(_ int, line string) {
			log.Add(b.w.Now(), world.Printed, line)
			printed(line)
		},
		Exited: func(supervisor.Status) {
			if !ended {
				ended = true
				exited(log.Cause())
			}
		},
	})
	b.check(err)
	return func() {
		if err == nil && !ended && n.life == during {
			ended = true
			n.Wake()
			p.Signal(syscall.SIGKILL)
		}
	}
}
