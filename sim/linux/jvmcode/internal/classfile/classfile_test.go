package classfile

import (
	"archive/zip"
	"io/fs"
	"slices"
	"testing"
)

// sample returns a class with loops, handlers and frames. Package jvmcode lets a JVM verify thousands of rewritten classes.
func sample(t testing.TB) []byte {
	jar, err := zip.OpenReader("../../agent.jar")
	if err != nil {
		t.Fatal(err)
	}
	defer jar.Close()
	data, err := fs.ReadFile(jar, "trial/agent/Details.class")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func withCalls(data []byte) ([]byte, error) {
	c, err := Parse(data)
	if err != nil {
		return nil, err
	}
	for _, m := range c.Methods {
		for _, l := range m.Lines {
			m.Insert(l.At, Call{Class: "P", Method: "line", WithLocals: true, Number: l.Number})
		}
		m.InsertAtThrow(Call{Class: "P", Method: "exit", WithException: true, WithLocals: true})
	}
	return c.Bytes()
}

// targets returns the lines at which the jumps, handlers and frames of a method arrive.
func targets(t *testing.T, m *Method) (lines []int) {
	var positions []int
	for _, i := range m.Code {
		positions = append(positions, i.Targets...)
	}
	for _, f := range m.frames {
		positions = append(positions, f.at)
	}
	for _, c := range m.Catches {
		positions = append(positions, c.Handler)
	}
	for _, at := range positions {
		if m.From(at)[0].At != at {
			t.Errorf("%s: no instruction begins at %d", m.Name, at)
		}
		if m.From(at)[0].Op != opDup { // the added handler
			lines = append(lines, m.LineAt(at))
		}
	}
	return lines
}

func TestInsertionKeepsTheTargets(t *testing.T) {
	data, err := withCalls(sample(t))
	if err != nil {
		t.Fatal(err)
	}
	before, _ := Parse(sample(t))
	after, err := Parse(data)
	if err != nil || after.Name != "trial/agent/Details" || after.Source != "Details.java" {
		t.Fatal(after, err)
	}
	for i, m := range after.Methods {
		if got, want := targets(t, m), targets(t, before.Methods[i]); !slices.Equal(got, want) {
			t.Errorf("%s: targets in the lines %v, want %v", m.Name, got, want)
		}
		calls := slices.DeleteFunc(slices.Clone(m.Code), func(i Instruction) bool { return m.Operand(i) != "line" })
		if len(calls) != len(m.Lines) {
			t.Errorf("%s has %d calls for %d lines", m.Name, len(calls), len(m.Lines))
		}
	}
}

func TestDamagedClassesCauseNoPanic(t *testing.T) {
	whole := sample(t)
	for at := 0; at < len(whole); at += 7 {
		if _, err := withCalls(whole[:at]); err == nil {
			t.Fatalf("the first %d bytes are accepted", at)
		}
		damaged := slices.Clone(whole)
		damaged[at] ^= byte(at) | 1
		_, _ = withCalls(damaged)
	}
}
