package exits

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/traceback"
)

// A runtime tells why it ends a program only on the standard error, so this file has to read text.

// format is the way in which a runtime reports an error.
type format struct {
	// report matches one error, with the groups type, message and stack. The group chained joins it to the previous one, and context
	// says that the code was only handling that one. The group member makes it a part of the previous group of exceptions.
	report *regexp.Regexp
	frame  *regexp.Regexp // has the groups function, file and line
	margin *regexp.Regexp // is removed from the output first; may be nil
	// final says that no logger prints this form, and reversed that causes and callers come first.
	final, reversed bool
}

func lines(pattern string) *regexp.Regexp { return regexp.MustCompile("(?m)" + pattern) }

var formats = []format{
	{ // Go; it names only the signal if that has come in C code
		report: lines(`^(?P<type>panic|fatal error|SIG(?:SEGV|BUS|FPE|ILL|ABRT)): (?P<message>.*)\n(?:.*\n){0,20}?` + traceback.HeaderPattern + `\n(?P<stack>(?:.+\n)+)`),
		frame:  lines(`^(?P<function>.+)\(.*\)\n\t(?P<file>.+):(?P<line>\d+)`), final: true,
	},
	{ // Python; the group ignored has the errors of finalizers, tasks and other threads
		report: lines(`^(?:(?P<ignored>(?:Exception ignored|Exception in thread|future: |handle: ).*\n)|(?P<member> +\+[-+]+ \d+ -+\n)|` +
			`(?P<chained>(?:The above exception was|(?P<context>During handling of)).*\n\n?))?` +
			`(?:Exception Group )?Traceback \(most recent call last\):\n(?P<stack>(?: .*\n)+)(?P<type>[\w.]+):? ?(?P<message>.*)`),
		frame: lines(`^  File "(?P<file>.+)", line (?P<line>\d+), in (?P<function>.+)`), reversed: true,
		margin: lines(`^ +[|+]( |$)`),
	},
	{ // JVM
		report: lines(`^(?:Exception in thread "main" |(?P<chained>Caused by: ))(?P<type>[\w.$]+):? ?(?P<message>.*)\n(?P<stack>(?:\t.*\n)*)`),
		frame:  lines(`^\tat (?P<function>.+)\((?P<file>.+):(?P<line>\d+)\)`),
	},
	{ // Node
		report: lines(`^\s*\^+\n+(?P<type>\w+)(?: \[\w+\])?: (?P<message>.*)\n(?P<stack>(?:.*\n)*?)Node\.js v\d`),
		frame:  lines(`^ +at (?:(?P<function>.+) \()?(?P<file>.+):(?P<line>\d+):\d+`), final: true,
	},
	{ // .NET
		report: lines(`^Unhandled exception\. (?P<type>[\w.]+): (?P<message>.*)\n(?P<stack>(?: .*\n)*)`),
		frame:  lines(`^ +at (?P<function>.+)\(.*\) in (?P<file>.+):line (?P<line>\d+)`), final: true,
	},
	{ // Rust
		report: lines(`^thread '.*' (?:\(\d+\) )?(?P<type>panic)ked at (?P<stack>.+):\n(?P<message>.*)`),
		frame:  lines(`(?P<file>.+):(?P<line>\d+):\d+`), final: true,
	},
	{ // assert of glibc, and that of librdkafka
		report: lines(`^(?:\S+:|\*\*\*) (?P<stack>\S+:\d+):.*?: (?P<type>Assertion|assert):? (?P<message>.*)(?: failed\.| \*\*\*)$`),
		frame:  lines(`(?P<file>.+):(?P<line>\d+)`), final: true,
	},
}

// defects matches the type and the message of the errors that nobody raises in order to end a program.
var defects = regexp.MustCompile("^(" + strings.Join([]string{
	`(Assertion(Error)?|assert):`,
	`(NullPointer|NullReference|\w*IndexOutOf(Bounds|Range)|ClassCast|ConcurrentModification)Exception:`,
	`(StackOverflow|Recursion|UnboundLocal|Name|Reference|ZeroDivision)Error:`,
	`(Attribute|Type)Error: .*\bNoneType\b`,
	`IndexError: .*(out of range|from (an )?empty)`,
	`RuntimeError: .* during iteration`,
	`TypeError: (Cannot (read|set|destructure) .*\b(undefined|null)\b|.* is not (a function|iterable))`,
	`(fatal error|SIG(SEGV|BUS|FPE|ILL|ABRT)):`,
	`panic: (runtime error: |interface conversion: |sync: |(send on|close of) (closed|nil) channel|assignment to entry in nil map)`,
	"panic: (assertion |index out of bounds|attempt to .* (overflow|zero)|internal error: entered unreachable|called `Option::unwrap)",
}, "|") + ")")

func isDefect(c Cause) bool { return defects.MatchString(shortName(c.Error) + ": " + c.Message) }

var (
	// ofRuntime matches the function and the file of a frame that only raises the error, or belongs to Trial's agent.
	ofRuntime = regexp.MustCompile(`^(panic |(runtime|sync)\.|log\.\S*Panic|internal/)| node:| /run/trial/`)
	// ofGoLibrary matches the files that cgo generates, and those of other modules.
	ofGoLibrary = regexp.MustCompile(`(^|/)(_cgo_|vendor/)|@v\d`)
	// goClient matches the files of Kafka's clients for Go. A panic is their form of an assertion.
	goClient = regexp.MustCompile(`/(sarama|franz-go|(confluent-)?kafka-go)(/v\d+)?@v`)
)

// report is an error that a runtime has printed.
type report struct {
	chain          []Cause  // the error, and then its causes
	members        []report // of a group of exceptions
	during         string   // see Cause.During
	final, ignored bool
}

// cause returns the first defect of the chain, or else the error itself. Libraries wrap the errors of their background tasks.
// The members of a group take its place.
func (r report) cause() Cause {
	members := xslices.Filter(xslices.Map(r.members, report.cause), func(c Cause) bool { return !strings.HasSuffix(c.Error, "ExceptionGroup") })
	all := append(members, r.chain...)
	c := all[max(slices.IndexFunc(all, func(c Cause) bool { return c.Defect }), 0)]
	c.During = r.during
	return c
}

// wrap adds an error that Python prints after those of the report. One that the code has only handled is no cause of the new one, as the
// IndexError of an empty pool. A failed assertion is a defect even then.
func (r *report) wrap(c Cause, handled bool) {
	if old := r.cause(); handled && old.Defect && old.Error != "AssertionError" {
		r.chain, r.during = nil, old.errorOfFile()
	}
	r.chain = slices.Insert(r.chain, 0, c)
}

// reportsIn returns the errors in the output of a program that may have ended it. Those of one runtime are in order.
func reportsIn(output string) (all []report) {
	for _, f := range formats {
		all = append(all, f.reportsIn(output)...)
	}
	return slices.DeleteFunc(all, func(r report) bool { return r.ignored })
}

func (f format) reportsIn(output string) (list []report) {
	if f.margin != nil {
		output = f.margin.ReplaceAllString(output, "")
	}
	for _, found := range matches(f.report, output) {
		switch c, last := f.causeOf(found), len(list)-1; {
		case found["member"] != "" && last >= 0:
			list[last].members = append(list[last].members, report{chain: []Cause{c}})
		case found["chained"] == "":
			list = append(list, report{chain: []Cause{c}, final: f.final, ignored: found["ignored"] != ""})
		case last < 0 && f.reversed: // its cause has no stack
			list = append(list, report{chain: []Cause{c}})
		case last < 0:
		case f.reversed:
			r := &list[last]
			if n := len(r.members); n > 0 {
				r = &r.members[n-1]
			}
			r.wrap(c, found["context"] != "")
		default:
			list[last].chain = append(list[last].chain, c)
		}
	}
	return list
}

func (f format) causeOf(found map[string]string) Cause {
	c := Cause{Error: found["type"], Message: found["message"]}
	frames := slices.DeleteFunc(matches(f.frame, found["stack"]), func(x map[string]string) bool { return ofRuntime.MatchString(x["function"] + " " + x["file"]) })
	if f.reversed {
		slices.Reverse(frames)
	}
	place := 0
	if strings.HasPrefix(c.Error, "SIG") { // the stack lacks the C code, and a library's wrapper is the same for all its callers
		place = max(slices.IndexFunc(frames, func(x map[string]string) bool { return !ofGoLibrary.MatchString(x["file"]) }),
			slices.IndexFunc(frames, func(x map[string]string) bool { return !strings.HasPrefix(path.Base(x["file"]), "_cgo_") }), 0)
	}
	for i, x := range frames {
		line := path.Base(x["file"]) + ":" + x["line"]
		if i == place {
			c.Line = line
		}
		if x["function"] != "" {
			line = path.Base(x["function"]) + " (" + line + ")"
		}
		c.Stack = append(c.Stack, line)
	}
	c.Defect = isDefect(c) || len(frames) > 0 && goClient.MatchString(frames[0]["file"])
	return c
}

// matches returns the named groups of each match.
func matches(pattern *regexp.Regexp, text string) (all []map[string]string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		groups := map[string]string{}
		for i, name := range pattern.SubexpNames() {
			groups[name] = match[i]
		}
		all = append(all, groups)
	}
	return all
}
