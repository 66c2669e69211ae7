package serve

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"time"

	"trial/host/internal/monitor"
	"trial/internal/file/textfile"
)

// maxControl is the maximum size of a request to the control API.
const maxControl = 1 << 20

// BrokerState is the state of a broker in the control API.
type BrokerState struct {
	ID      int32  `json:"id"`
	Address string `json:"address"`
	Running bool   `json:"running"`
	// Starting is true for a broker that runs, but does not serve yet.
	Starting bool `json:"starting"`
}

// wireRule is a rule in JSON, with durations as in "300ms".
type wireRule struct {
	RuleState
	Delay    string `json:"delay,omitempty"`
	Throttle string `json:"throttle,omitempty"`
}

// Control serves the rules and faults of the cluster, and the data of its web page, as JSON below /ctl/. It accepts
// only requests from this machine, unless anywhere is set. It never accepts those of other web sites, or those
// without Config.ControlToken. Records behind logins or ACLs need that token, or anywhere.
// docs/reference/serve.md has the paths.
func (c *Cluster) Control(anywhere bool) http.Handler {
	c.warnOfOpenControl(anywhere)
	mux := http.NewServeMux()
	handle := func(pattern string, f func(*http.Request) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			r.Body = http.MaxBytesReader(w, r.Body, maxControl)
			out, err := f(r)
			switch file, isFile := out.(monitor.Download); {
			case err != nil:
				respond(w, http.StatusBadRequest, errorBody{err.Error()})
			case isFile:
				sendDownload(w, file)
			default:
				respond(w, http.StatusOK, out)
			}
		})
	}
	handle("GET /ctl/rules", func(*http.Request) (any, error) { return c.wireRules(), nil })
	handle("POST /ctl/rules", c.postRule)
	handle("DELETE /ctl/rules", func(*http.Request) (any, error) { return struct{}{}, c.ClearRules() })
	handle("DELETE /ctl/rules/{id}", func(r *http.Request) (any, error) {
		id, err := strconv.Atoi(r.PathValue("id"))
		if err != nil {
			return nil, fmt.Errorf("%q is not the number of a rule", r.PathValue("id"))
		}
		return struct{}{}, c.ClearRules(id)
	})
	handle("GET /ctl/faults", func(*http.Request) (any, error) { return c.Faults(), nil })
	handle("POST /ctl/faults", c.postFaults)
	handle("DELETE /ctl/faults", func(*http.Request) (any, error) { return struct{}{}, c.Heal() })
	handle("POST /ctl/schedule", c.postSchedule)
	handle("GET /ctl/schedule", func(*http.Request) (any, error) { return c.wireScheduled(), nil })
	handle("GET /ctl/brokers", func(*http.Request) (any, error) {
		var list []BrokerState
		for i, id := range c.IDs() {
			list = append(list, BrokerState{id, c.addrs[i], c.Running(id), c.starting(id)})
		}
		return list, nil
	})
	m := monitor.New(monitored{c})
	handle("GET "+viewPath, func(r *http.Request) (any, error) { return m.State(r.URL.Query()) })
	handleRecords := func(path string, f func(*http.Request) (any, error)) {
		if !anywhere && c.hasOpenControl() { // anywhere is the explicit choice to open them
			f = func(*http.Request) (any, error) { return nil, errProtectedRecords }
		}
		handle("GET "+viewPath+path, f)
	}
	handleRecords("/records", func(r *http.Request) (any, error) { return m.Records(r.Context(), r.URL.Query()) })
	handleRecords("/bytes", func(r *http.Request) (any, error) { return m.Bytes(r.Context(), r.URL.Query()) })
	handle("GET "+viewPath+"/apis", func(*http.Request) (any, error) { return monitor.APIs(), nil })
	return c.guard(anywhere, viewPath, mux)
}

// sendDownload sends bytes of a record as a file, which a browser does not display.
func sendDownload(w http.ResponseWriter, d monitor.Download) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": d.Name}))
	_, _ = w.Write(d.Data) // the client has gone
}

type errorBody struct {
	Error string `json:"error"`
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client has gone
}

func read(r *http.Request, into any) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	text, err := textfile.UTF8(string(body)) // it may be a file
	if err != nil {
		return fmt.Errorf("the request is not valid JSON of this API: %w", err)
	}
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()
	var wrong *json.UnmarshalTypeError
	if err := d.Decode(into); errors.As(err, &wrong) && wrong.Field != "" {
		return fmt.Errorf("%s: write %s", wrong.Field[strings.LastIndex(wrong.Field, ".")+1:], jsonValue(wrong.Type.Kind()))
	} else if err != nil {
		return fmt.Errorf("the request is not valid JSON of this API: %w", err)
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("the request is not valid JSON of this API: there is more after the first object")
	}
	return nil
}

// jsonValue describes the JSON values for a field.
func jsonValue(kind reflect.Kind) string {
	switch kind {
	case reflect.String:
		return `a string in quotes, as in "orders" or "300ms"`
	case reflect.Slice:
		return "a list in brackets"
	case reflect.Bool:
		return "true or false"
	case reflect.Float64:
		return "a number without quotes"
	}
	return "a whole number without quotes"
}

func (c *Cluster) postRule(r *http.Request) (any, error) {
	var in struct {
		wireRule
		Probability *float64 `json:"probability"`
		Seed        *seed    `json:"seed"`
	}
	if err := read(r, &in); err != nil {
		return nil, err
	}
	rule := in.Rule
	if in.Probability != nil { // in Go 0 means that there is no value
		if rule.Probability = *in.Probability; rule.Probability == 0 {
			return nil, errors.New("probability = 0: such a rule would affect no request; write a number above 0, up to 1")
		}
	}
	if in.Seed != nil {
		if rule.Seed = uint64(*in.Seed); rule.Seed == 0 {
			return nil, errors.New("seed = 0: write a number from 1, or no seed for a random one")
		}
	}
	for _, d := range []struct {
		text string
		to   *time.Duration
	}{{in.Delay, &rule.Delay}, {in.Throttle, &rule.Throttle}} {
		if d.text == "" {
			continue
		}
		by, err := parseDuration(d.text)
		if err != nil {
			return nil, err
		}
		*d.to = by
	}
	if rule.Error == "" && rule.Delay == 0 && rule.Throttle == 0 {
		return nil, errors.New("a rule needs an error, a delay or a throttle time")
	}
	state, err := c.addRule(rule)
	return onWire(state), err
}

func parseDuration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		return 0, fmt.Errorf("%q is no duration; write a number and a unit, as in 300ms", text)
	}
	return d, nil
}

// seed is a seed in JSON. It may be a string, because the numbers of JavaScript have only 53 bits.
type seed uint64

// UnmarshalJSON implements json.Unmarshaler.
func (s *seed) UnmarshalJSON(data []byte) error {
	text, base := strings.Trim(string(data), `"`), 10
	digits, hex := strings.CutPrefix(text, "0x")
	if hex {
		base = 16
	}
	n, err := strconv.ParseUint(digits, base, 64)
	if err != nil {
		return fmt.Errorf("seed %q is not a number of 64 bits; write 0x9e3779b97f4a7c15 or a decimal", text)
	}
	*s = seed(n)
	return nil
}

// wireDraw is a Draw in JSON.
type wireDraw struct {
	Seed     *seed    `json:"seed"`
	Duration string   `json:"duration"`
	Actions  []string `json:"actions"`
	Topic    string   `json:"topic"`
	Overlap  bool     `json:"overlap"`
}

// wireSchedule is a schedule in JSON.
type wireSchedule struct {
	Schedule string `json:"schedule"`
}

func (c *Cluster) drawFromWire(in wireDraw) (out wireSchedule, err error) {
	if in.Seed == nil {
		return out, errors.New(`the seed is missing, as in {"seed": 7}`)
	}
	d := Draw{Seed: uint64(*in.Seed), Actions: in.Actions, Topic: in.Topic, Overlap: in.Overlap}
	if in.Duration != "" {
		if d.Duration, err = parseDuration(in.Duration); err != nil {
			return out, err
		}
	}
	out.Schedule, err = c.DrawSchedule(d)
	return out, err
}

// postSchedule generates a schedule and does not run it.
func (c *Cluster) postSchedule(r *http.Request) (any, error) {
	var in wireDraw
	if err := read(r, &in); err != nil {
		return nil, err
	}
	return c.drawFromWire(in)
}

// postFaults runs a schedule that is given or generated.
func (c *Cluster) postFaults(r *http.Request) (any, error) {
	var in struct {
		wireSchedule
		wireDraw
	}
	if err := read(r, &in); err != nil {
		return nil, err
	}
	switch draws := !reflect.DeepEqual(in.wireDraw, wireDraw{}); {
	case in.Schedule != "" && draws:
		return nil, errors.New("write either a schedule, or a seed with its options")
	case in.Schedule != "":
		return struct{}{}, c.Inject(in.Schedule)
	case !draws:
		return nil, errors.New(`the schedule is missing, as in {"schedule": "kill n2 for 3s"} or {"seed": 7}`)
	}
	out, err := c.drawFromWire(in.wireDraw)
	if err != nil {
		return nil, err
	}
	return out, c.Inject(out.Schedule)
}

// wireScheduled is the part of the schedules that has not begun.
type wireScheduled struct {
	Pending []string `json:"pending"` // lines of a schedule, with the time until they begin
	Running bool     `json:"running"` // a fault will begin or end by itself, or a broker starts after one
}

func (c *Cluster) wireScheduled() wireScheduled {
	list, running := c.scheduled()
	out := wireScheduled{Pending: []string{}, Running: running}
	for _, f := range list {
		out.Pending = append(out.Pending, f.At.String()+" "+faultText(f))
	}
	return out
}

func (c *Cluster) wireRules() []wireRule {
	list := []wireRule{}
	for _, r := range c.Rules() {
		list = append(list, onWire(r))
	}
	return list
}

func onWire(r RuleState) wireRule {
	text := func(d time.Duration) string {
		if d == 0 {
			return ""
		}
		return d.String()
	}
	return wireRule{r, text(r.Delay), text(r.Throttle)}
}
