//go:build unix

package files

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestFilesWithoutAnEndAreRefusedByTheirNames(t *testing.T) {
	doubling, aliases := "A0=x\n", "x-0: &a0 "+strings.Repeat("x", 100_000)+"\n"
	for i := range 60 {
		doubling += fmt.Sprintf("export A%d=\"$A%d\n${A%[2]d}\"\n", i+1, i)
		aliases += fmt.Sprintf("x-%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}
	included := "include: compose.yaml\n" + loadAndPromise
	for _, c := range []struct{ trial, compose, want string }{
		{withService("command: app\nenv_file: /dev/zero"), "", "/dev/zero: it is too large"},
		{withService("command: app $A60"), "", ".env:38: the variables expand"},
		{aliases + "load: {topic: orders, value: *a60}", "", "aliases expand"},
		{included, "services: {app: {image: a, env_file: /dev/zero}}", "/dev/zero: it is too large"},
		{included, "services: {app: {image: a, env_file: a.env}}", "a.env:38: the variables expand"},
		{included, "services: {app: {extends: {file: /dev/zero, service: a}}}", "/dev/zero cannot be a Compose file"},
		{included, "include: [/dev/zero]", "/dev/zero cannot be a Compose file"},
		{included, "include: [compose.yaml]", "cycle"},
	} {
		files := []string{"compose.yaml", c.compose, "a.env", doubling}
		if c.compose == "" {
			files = append(files, ".env", doubling)
		}
		if _, err := readTrial(t, c.trial, files...); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("want %q: %v", c.want, err)
		}
	}
}

func TestTheEnvFilesOfAProjectAreReadInAllForms(t *testing.T) {
	const compose = `services:
  app:
    image: a
    environment: {OWN: 1, B: own}
    env_file: [wide.env, {path: raw.env, format: raw}, {path: absent.env, required: false}, last.env]`
	s, err := readTrial(t, "include: compose.yaml\n"+loadAndPromise, "compose.yaml", compose,
		"wide.env", "\xff\xfeA\x00=\x002\x00\r\x00\n\x00", "raw.env", `RAW="$A"`, "last.env", "B=file\nC=$A$OWN")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := s.Services[0].Env, []string{"A=2", "B=own", "C=21", "OWN=1", `RAW="$A"`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
