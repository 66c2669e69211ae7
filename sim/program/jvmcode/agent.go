package jvmcode

import (
	_ "embed" // the agent
	"io/fs"
	"path"
)

// Agent is the jar for the option -javaagent. After a change of its source, this command builds it:
//
//	UPDATE_GOLDEN=1 go test -tags full -run TestAgentIsUpToDate ./sim/program/jvmcode
//
//go:embed agent.jar
var Agent []byte

// RefusesAgents reports whether a program is the launcher of a runtime that was linked without the module java.instrument. Such a
// JVM exits at the option -javaagent.
func RefusesAgents(machine fs.FS, program string) bool {
	has := func(name string) bool {
		_, err := fs.Stat(machine, inside(path.Dir(program), "../lib/"+name))
		return err == nil
	}
	return path.Base(program) == "java" && has("modules") && !has("libinstrument.so")
}
