package jvmcode

import (
	"slices"
	"strings"

	"trial/sim/linux/jvmcode/internal/classfile"
)

const throwable = "java/lang/Throwable"

// catchBlocks returns the positions of the handlers that a programmer has written. Compilers add others: for finally, synchronized,
// try with resources, patterns, and switches on enums.
func catchBlocks(c *classfile.Class, m *classfile.Method) (positions []int) {
	for _, catch := range m.Catches {
		if !slices.Contains(positions, catch.Handler) && isWritten(c, m, catch) {
			positions = append(positions, catch.Handler)
		}
	}
	return positions
}

func isWritten(c *classfile.Class, m *classfile.Method, catch classfile.Catch) bool {
	switch catch.Type {
	case "": // Scala also compiles "case NonFatal(e)" to this
		return strings.HasSuffix(c.Source, ".scala") && canRecover(m, catch.Handler)
	case throwable:
		return !onlyPassesOn(m, catch.Handler) && !closesResource(m, catch.Handler)
	case "java/lang/NoSuchFieldError":
		return (c.Flags|m.Flags)&classfile.Synthetic == 0
	}
	return !strings.HasPrefix(catch.Type, "scala/runtime/NonLocalReturnControl")
}

// firstAction returns the first instruction of a handler that does more than to move references.
func firstAction(m *classfile.Method, handler int) classfile.Instruction {
	for _, i := range m.From(handler) {
		if !i.Moves() {
			return i
		}
	}
	return classfile.Instruction{}
}

// onlyPassesOn reports whether a handler throws its exception again, wraps it for a pattern, or adds it to another as suppressed.
func onlyPassesOn(m *classfile.Method, handler int) bool {
	return firstAction(m, handler).Throws() || suppresses(m, handler) || m.Operand(firstAction(m, handler)) == "java/lang/MatchException"
}

func suppresses(m *classfile.Method, handler int) bool {
	return m.Operand(firstAction(m, handler)) == "addSuppressed"
}

// closesResource recognizes the handler of javac 11 and later for try with resources. It calls close, perhaps after a test for null,
// and suppresses the exceptions of that call.
func closesResource(m *classfile.Method, handler int) bool {
	for _, i := range m.From(handler) {
		if !i.Moves() && len(i.Targets) == 0 {
			return m.Operand(i) == "close" && slices.ContainsFunc(m.Catches, func(c classfile.Catch) bool {
				return c.From <= i.At && i.At < c.To && suppresses(m, c.Handler)
			})
		}
	}
	return false
}

// canRecover reports whether some path from a handler returns or goes back into a loop. All paths of a finally block throw.
func canRecover(m *classfile.Method, handler int) bool {
	reached := reach(m, handler, nil)
	return slices.ContainsFunc(m.Code, func(i classfile.Instruction) bool { return reached[i.At] && (i.Returns() || i.At < handler) })
}

// throwsOf returns the positions of the throw statements that only a handler leads to.
func throwsOf(m *classfile.Method, handler int) (positions []int) {
	others := slices.DeleteFunc(slices.Clone(m.Catches), func(c classfile.Catch) bool { return c.Handler == handler })
	inside, outside := reach(m, handler, nil), reach(m, 0, others)
	for _, i := range m.Code {
		if i.Throws() && inside[i.At] && !outside[i.At] {
			positions = append(positions, i.At)
		}
	}
	return positions
}

// reach returns the positions that can follow a position, by jumps and by the exceptions of some handlers.
func reach(m *classfile.Method, from int, catches []classfile.Catch) map[int]bool {
	reached := map[int]bool{}
	for next := []int{from}; len(next) > 0; next = next[1:] {
		at := next[0]
		code := m.From(at)
		if reached[at] || len(code) == 0 {
			continue
		}
		reached[at], next = true, append(next, code[0].Targets...)
		if code[0].Continues() && len(code) > 1 {
			next = append(next, code[1].At)
		}
		for _, c := range catches {
			if c.From <= at && at < c.To && !reached[c.Handler] {
				next = append(next, c.Handler)
			}
		}
	}
	return reached
}
