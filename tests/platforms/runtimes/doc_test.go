// Package runtimes tests Trial with the JVM, Python and Node: their agents, their debuggers, copies of their processes, and programs that
// others wrote. Run it after a change of sim/linux, of try/internal/debugger or stacks, or of the branches and the cache in
// try/internal/runner.
package runtimes
