package overview

import (
	"trial/sim/report"
	"trial/sim/report/timeline"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// Doc is the data of the page.
type Doc struct {
	Head     Head      `json:"head"`
	Promises []Promise `json:"promises,omitempty"`
	Unit     string    `json:"unit"` // what a row is: a scenario, or a run
	Rows     []Row     `json:"rows,omitempty"`
	// Unnamed counts the situations that the budget has cut before any run could name them.
	Unnamed  int        `json:"unnamed,omitempty"`
	Stories  []Story    `json:"stories,omitempty"`
	Accepted []Accepted `json:"accepted,omitempty"`
	Code     *Coverage  `json:"code,omitempty"`
	Services []Service  `json:"services,omitempty"`
	Notes    []Labelled `json:"notes,omitempty"`
	// Viewer is the timeline page without data, if a story has a timeline.
	Viewer string `json:"viewer,omitempty"`
}

// Head is the top of the page.
type Head struct {
	Title      string   `json:"title"`
	Facts      []string `json:"facts,omitempty"` // such as the time that the trial took
	Verdict    string   `json:"verdict"`         // pass, fail, broken, stuck or interrupted
	Words      string   `json:"words"`           // the verdict as the terminal has it
	Headline   string   `json:"headline,omitempty"`
	Shortfalls []string `json:"shortfalls,omitempty"`
}

// Promise says what was checked of a promise.
type Promise struct {
	Text    string `json:"text"`
	State   State  `json:"state"`
	Checked string `json:"checked"`
}

// State is what has become of a situation or a promise.
type State string

// The states.
const (
	Passed     State = "passed"
	Failed     State = "failed"
	Warned     State = "warned"
	Known      State = "accepted"
	NotReached State = "unreached"
	Unchecked  State = "unchecked"
	Cut        State = "cut"        // by the budget
	NotRun     State = "unrun"      // the trial has ended before it
	Unselected State = "unselected" // it is no part of this trial
)

// Row is a situation, or a run of a trial without situations.
type Row struct {
	Name     string `json:"name"`  // links and stories refer to a row by it
	Title    string `json:"title"` // what the page displays
	Family   string `json:"family,omitempty"`
	State    State  `json:"state"`
	Sentence string `json:"sentence"`
	Planned  string `json:"planned,omitempty"` // its faults, in their notation
	Faults   []Step `json:"faults,omitempty"`  // that have happened
	Command  string `json:"command,omitempty"`
	// Standstill is the longest one of its run, in microseconds. It is 0 if none was measured.
	Standstill int64 `json:"standstill,omitempty"`
	// Service, Fault and Step place a single fault at a step in the grid of its service.
	Service string `json:"service,omitempty"`
	Fault   string `json:"fault,omitempty"`
	Step    string `json:"step,omitempty"`
}

// Story tells a failure or a warning.
type Story struct {
	Warning bool `json:"warning,omitempty"`
	// Repeats is set if another story shows the same mistake. The list of findings then omits this one; its Rows still link to it.
	Repeats bool `json:"repeats,omitempty"`
	// Single is set if it tells the run of one scenario, whose bug has another story with several Rows.
	Single  bool     `json:"single,omitempty"`
	Rows    []string `json:"rows,omitempty"` // the names of those that have shown it
	Promise string   `json:"promise,omitempty"`
	report.Failure
	Intro    []string        `json:"intro,omitempty"`
	Steps    []Step          `json:"steps,omitempty"`
	Facts    []string        `json:"facts,omitempty"`
	Code     []timeline.Code `json:"code,omitempty"`
	Texts    []Labelled      `json:"texts,omitempty"` // whose lines matter, such as output and stacks
	Commands []Labelled      `json:"commands,omitempty"`
	Timeline string          `json:"timeline,omitempty"` // the data of a timeline page, as that page has it

	// Kind and Subject are as in a baseline entry, and CauseCode identifies Cause. Unlike the texts, they survive a new wording.
	Kind      string       `json:"kind,omitempty"`
	Subject   string       `json:"subject,omitempty"`
	CauseCode promise.Code `json:"causeCode,omitempty"`
}

// Step is an event of a run.
type Step struct {
	At    int64  `json:"at"` // in microseconds
	Text  string `json:"text"`
	Wrong bool   `json:"wrong,omitempty"`
	// Kind and Machine are set for the events of a violated guarantee.
	Kind    ledger.Kind `json:"kind,omitempty"`
	Machine string      `json:"machine,omitempty"`
}

// Labelled is a text with its heading.
type Labelled struct {
	Label string `json:"label"`
	Text  string `json:"text"`
	Code  string `json:"code,omitempty"` // of a verdict.Note
}

// Accepted is a mistake that the user accepts.
type Accepted struct {
	ID      string   `json:"id,omitempty"`
	Mistake string   `json:"mistake"`
	Place   string   `json:"place,omitempty"`
	Reason  string   `json:"reason"`
	Runs    int      `json:"runs"`
	Rows    []string `json:"rows,omitempty"` // the names of those that have shown it
	// NewRows are those that its entry does not list.
	NewRows []string `json:"newRows,omitempty"`
	// Records counts the wrong records after which the runs have gone on. Steps is the story of one record.
	Records int    `json:"records,omitempty"`
	Steps   []Step `json:"steps,omitempty"`
}

// Coverage says which parts of the watched code have run.
type Coverage struct {
	Lines       int                `json:"lines"`
	LinesRun    int                `json:"linesRun"`
	Handlers    int                `json:"handlers"`
	HandlersRun int                `json:"handlersRun"`
	NeverRun    []timeline.Excerpt `json:"neverRun,omitempty"`
}

// Service is what a service reads, and what it writes, calls and keeps.
type Service struct {
	Name     string     `json:"name"`
	Machines []string   `json:"machines,omitempty"`
	In       []Labelled `json:"in,omitempty"`
	Out      []Labelled `json:"out,omitempty"`
}
