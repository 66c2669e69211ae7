package jvmcode

import (
	_ "embed" // the agent
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Agent is the jar for the option -javaagent. After a change of its source, this command builds it:
//
//	UPDATE_GOLDEN=1 go test -C tests -run TestAgentIsUpToDate ./platforms/runtimes
//
//go:embed agent.jar
var Agent []byte

// excludesAgents matches the options with which a JVM writes an archive of classes, or uses an AOT cache.
var excludesAgents = regexp.MustCompile(`-XX:(\+AutoCreateSharedArchive|ArchiveClassesAtExit|AOTCache\w*|AOTConfiguration)|-Xshare:dump`)

// optionFile matches the arguments that name a file with more options.
var optionFile = regexp.MustCompile(`(?:^|\s)(?:@|-XX:VMOptionsFile=)(\S+)`)

// comment matches a comment in such a file.
var comment = regexp.MustCompile(`(?m)(^|\s)#.*`)

// optionVariables are the variables from which a JVM takes options.
var optionVariables = []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"}

// WhyNoAgent returns why a program is a JVM that would exit or print errors at the option -javaagent, or "".
func WhyNoAgent(machine fs.FS, dir, program string, args, env []string) string {
	has := func(name string) bool {
		_, err := fs.Stat(machine, inside(path.Dir(program), "../lib/"+name))
		return err == nil
	}
	if path.Base(program) != "java" {
		return ""
	}
	if has("modules") && !has("libinstrument.so") {
		return "it lacks the module java.instrument"
	}
	if option := excludesAgents.FindString(Options(machine, dir, args, env)); option != "" {
		return "its option " + option + " does not work with an agent"
	}
	return ""
}

// Options returns a text with all options of a JVM that starts in dir: those in its arguments, its variables and the files that they name.
func Options(machine fs.FS, dir string, args, env []string) string {
	options := strings.Join(args, " ")
	for _, x := range env {
		if name, value, _ := strings.Cut(x, "="); slices.Contains(optionVariables, name) {
			options += " " + value
		}
	}
	for _, m := range optionFile.FindAllStringSubmatch(options, -1) {
		text, _ := fs.ReadFile(machine, inside(dir, m[1])) // the JVM reports a missing file
		options += " " + comment.ReplaceAllString(string(text), "")
	}
	return options
}
