package report

// Failure says what has failed, and why. The text of simrun try and of a Go test, and their HTML reports, all begin with it. Shards
// store it, so its JSON keys must not change.
type Failure struct {
	Headline string `json:"headline"`
	Cause    string `json:"cause,omitempty"`
	Expected string `json:"expected,omitempty"`
	Actual   string `json:"actual,omitempty"`
	Should   string `json:"should,omitempty"` // how to fix it
}

// Lines returns its parts that are not empty.
func (f Failure) Lines() (l Lines) {
	l.Add("", f.Headline)
	l.Add("expected", f.Expected)
	l.Add("actual", f.Actual)
	l.Add("cause", f.Cause)
	l.Add("fix", f.Should)
	return l
}
