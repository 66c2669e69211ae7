package jvmcode

import (
	"maps"
	"path"
	"slices"
	"strings"

	"trial/sim/linux/jvmcode/internal/classfile"
)

// Class describes a rewritten class.
type Class struct {
	Name  string // with slashes
	Path  string // of its source below a root of sources, such as com/shop/Ledger.java
	Sites []Site

	lines     sourceMap
	generated bool
	hasMain   bool
}

// Site is a place at which a class calls the agent.
type Site struct {
	Kind     SiteKind
	Line     int // of a Line or a Handler
	Function string
	From     int // of a Handler: the first line of its try block
}

// SiteKind says when a site reports.
type SiteKind int

// The kinds of sites.
const (
	Line    SiteKind = iota // a line begins
	Handler                 // a catch block begins
	Exit                    // an exception leaves the user's code
	Call                    // a notable method of a library begins
)

// Function returns the name of a method for reports.
func (c *Class) Function(method string) string { return path.Base(c.Name) + "." + method }

// SourceLine returns the line of source for a number in a stack trace, or 0 if the code stems from another file.
func (c *Class) SourceLine(number int) int { return max(0, c.lines.line(number)) }

// notable has the methods of libraries that send, commit and acknowledge, by their classes.
var notable = map[string][]string{
	"org/apache/kafka/clients/consumer/KafkaConsumer":      {"commitSync", "commitAsync"},
	"org/apache/kafka/clients/consumer/KafkaShareConsumer": {"acknowledge", "commitSync", "commitAsync"},
	"org/apache/kafka/clients/producer/KafkaProducer":      {"send", "sendOffsetsToTransaction", "commitTransaction", "abortTransaction"},

	"org/springframework/kafka/listener/KafkaMessageListenerContainer$ListenerConsumer$ConsumerAcknowledgment":      {"acknowledge"},
	"org/springframework/kafka/listener/KafkaMessageListenerContainer$ListenerConsumer$ConsumerBatchAcknowledgment": {"acknowledge"},

	"org/postgresql/jdbc/PgConnection": {"commit", "rollback"},
	"com/mysql/cj/jdbc/ConnectionImpl": {"commit", "rollback"},
	"org/mariadb/jdbc/Connection":      {"commit", "rollback"},

	"org/postgresql/jdbc/PgStatement":           statements,
	"org/postgresql/jdbc/PgPreparedStatement":   statements,
	"com/mysql/cj/jdbc/StatementImpl":           statements,
	"com/mysql/cj/jdbc/ClientPreparedStatement": statements,
	"org/mariadb/jdbc/ClientPreparedStatement":  statements,
}

// statements are the methods of JDBC that write. With automatic commits each one also ends a transaction.
var statements = []string{"execute", "executeUpdate", "executeBatch"}

// Libraries returns the classes of libraries that Rewrite also wants.
func Libraries() []string { return slices.Sorted(maps.Keys(notable)) }

const probes = "trial/agent/Probes"

// largestMethod leaves room for the calls in the range of a jump. Larger methods, which only tools write, are not watched.
const largestMethod = 16_000

// Rewrite makes a class call the agent. The numbers of its sites begin with first.
func Rewrite(data []byte, first int) (*Class, []byte, error) {
	file, err := classfile.Parse(data)
	if err != nil {
		return nil, nil, err
	}
	source, lines := sourceOf(file)
	w := rewriter{file: file, first: first, numbers: map[Site]int{}, Class: &Class{
		Name: file.Name, Path: path.Join(path.Dir(file.Name), path.Base(source)), lines: lines,
		generated: strings.HasPrefix(file.Super, "com/google/protobuf/") || strings.HasPrefix(file.Super, "org/apache/avro/specific/") ||
			strings.HasSuffix(file.Name, "__BeanDefinitions"),
	}}
	for _, m := range file.Methods {
		w.hasMain = w.hasMain || m.Name == "main"
		switch methods, isLibrary := notable[file.Name]; {
		case m.Flags&classfile.Bridge != 0 || m.Size() > largestMethod:
		case isLibrary && slices.Contains(methods, m.Name) && !m.CallsOverload():
			w.library(m)
		case !isLibrary && source != "" && len(m.Lines) > 0 && !isImplicit(file, m):
			w.own(m)
		}
	}
	data, err = file.Bytes()
	if err != nil {
		return nil, nil, err
	}
	return w.Class, data, nil
}

// isImplicit reports whether a compiler has written a method. Its line would be that of the class.
func isImplicit(c *classfile.Class, m *classfile.Method) bool {
	const emptyConstructor, oneCall = 5, 8 // bytes of code
	switch m.Name {
	case "<init>":
		return m.Size() == emptyConstructor
	case "toString", "hashCode", "equals":
		return c.Super == "java/lang/Record" && m.Size() <= oneCall
	}
	return m.Name == "$deserializeLambda$"
}

type rewriter struct {
	*Class
	file    *classfile.Class
	first   int
	numbers map[Site]int
}

// call returns a call of the agent for a site. The parts of one line in a method share their site.
func (w *rewriter) call(method string, s Site) classfile.Call {
	if _, ok := w.numbers[s]; !ok {
		w.numbers[s] = w.first + len(w.Sites)
		w.Sites = append(w.Sites, s)
	}
	return classfile.Call{Class: probes, Method: method, Number: w.numbers[s]}
}

func (w *rewriter) library(m *classfile.Method) {
	call := w.call("called", Site{Kind: Call, Function: w.Function(m.Name)})
	call.WithLocals = true
	m.Insert(0, call)
}

func (w *rewriter) own(m *classfile.Method) {
	function := w.Function(m.Name)
	for _, at := range catchBlocks(w.file, m) {
		line := w.SourceLine(m.LineAt(at))
		if line == 0 {
			continue
		}
		guarded := m.Catches[slices.IndexFunc(m.Catches, func(c classfile.Catch) bool { return c.Handler == at })]
		call := w.call("caught", Site{Handler, line, function, w.SourceLine(m.LineAt(guarded.From))})
		call.WithException, call.WithLocals = true, true
		m.Insert(at, call)
		for _, throw := range throwsOf(m, at) {
			m.Insert(throw, classfile.Call{Class: probes, Method: "raised", WithException: true, Number: call.Number})
		}
	}
	for _, l := range m.Lines {
		if line := w.SourceLine(l.Number); line > 0 {
			m.Insert(l.At, w.call("line", Site{Kind: Line, Line: line, Function: function}))
		}
	}
	call := w.call("escaped", Site{Kind: Exit})
	call.WithException, call.WithLocals = true, true
	m.InsertAtThrow(call)
}
