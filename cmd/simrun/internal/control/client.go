package control

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"trial/host/serve"
	"trial/internal/file/input"
	"trial/sim/climate"
)

// Client uses the control API of a cluster.
type Client struct {
	At        string // address of the control port
	TokenFile string // "" for the token in TokenVariable
}

// TokenVariable is the environment variable with the token of the control port.
const TokenVariable = "SIMRUN_CTL_TOKEN"

// callTimeout is longer than a clean shutdown of a broker.
const callTimeout = 2 * time.Minute

// Rule is a rule as the control API has it.
type Rule struct {
	serve.RuleState
	Delay    string `json:"delay,omitempty"`
	Throttle string `json:"throttle,omitempty"`
}

// String describes a rule on one line.
func (r Rule) String() string {
	text := fmt.Sprintf("rule %d: %s", r.ID, r.API)
	add := func(name string, value any, unset bool) {
		if !unset {
			text += fmt.Sprintf(" %s=%v", name, value)
		}
	}
	add("error", r.Error, r.Error == "")
	add("delay", r.Delay, r.Delay == "")
	add("throttle", r.Throttle, r.Throttle == "")
	add("topic", r.Topic, r.Topic == "")
	add("partitions", r.Partitions, len(r.Partitions) == 0)
	add("client", r.Client, r.Client == "")
	add("group", r.Group, r.Group == "")
	add("brokers", r.Brokers, len(r.Brokers) == 0)
	add("times", r.Times, r.Times == 0)
	add("probability", r.Probability, r.Probability == 0)
	add("seed", r.Seed, r.Seed == 0)
	return fmt.Sprintf("%s, applied %d times", text, r.Applied)
}

// Add adds a rule, and returns it with its number.
func (c *Client) Add(r Rule) (added Rule, err error) {
	err = c.call(http.MethodPost, "rules", r, &added)
	return added, err
}

// Clear removes the rules with these numbers, or all if there are none.
func (c *Client) Clear(ids []string) error {
	if len(ids) == 0 {
		return c.call(http.MethodDelete, "rules", nil, nil)
	}
	for _, id := range ids {
		if _, err := strconv.Atoi(id); err != nil {
			return input.Errorf("%q is not a rule number; simrun ctl list shows them", id)
		}
		if err := c.call(http.MethodDelete, "rules/"+id, nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// Inject starts the faults of a schedule.
func (c *Client) Inject(schedule string) error {
	return c.call(http.MethodPost, "faults", map[string]string{"schedule": schedule}, nil)
}

// Heal ends all faults, and cancels those that have not begun.
func (c *Client) Heal() error { return c.call(http.MethodDelete, "faults", nil, nil) }

// Draw has the options of a generated schedule, as the control API has them.
type Draw struct {
	Seed     string   `json:"seed"`
	Duration string   `json:"duration"`
	Actions  []string `json:"actions"`
	Topic    string   `json:"topic"`
	Overlap  bool     `json:"overlap"`
}

// Generate returns the schedule of a seed. With inject it also starts its faults.
func (c *Client) Generate(d Draw, inject bool) (string, error) {
	seed, err := climate.ParseSeed(d.Seed)
	if err != nil {
		return "", input.Wrong(err)
	}
	d.Seed = strconv.FormatUint(seed, 10)
	path := "schedule"
	if inject {
		path = "faults"
	}
	var got struct{ Schedule string }
	err = c.call(http.MethodPost, path, d, &got)
	return got.Schedule, err
}

// schedulePoll is the interval at which Wait asks whether the schedule has ended.
const schedulePoll = 50 * time.Millisecond

// Wait returns when all faults with a duration have ended, and the brokers serve again.
func (c *Client) Wait() (err error) {
	for state := (struct{ Running bool }{true}); err == nil && state.Running; {
		time.Sleep(schedulePoll)
		err = c.call(http.MethodGet, "schedule", nil, &state)
	}
	return err
}

// State is what a cluster does at the moment.
type State struct {
	Brokers  []serve.BrokerState
	Faults   []string
	Schedule struct{ Pending []string } // faults that have not begun
	Rules    []Rule
}

// State returns the state of the cluster.
func (c *Client) State() (s State, err error) {
	for path, into := range map[string]any{"rules": &s.Rules, "faults": &s.Faults, "brokers": &s.Brokers, "schedule": &s.Schedule} {
		if err := c.call(http.MethodGet, path, nil, into); err != nil {
			return s, err
		}
	}
	return s, nil
}

// call sends a request to the control API.
func (c *Client) call(method, path string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequest(method, "http://"+strings.TrimSuffix(strings.TrimPrefix(c.At, "http://"), "/")+"/ctl/"+path, bytes.NewReader(body))
	if err != nil {
		return input.Errorf("--at %q is not an address; write host:port, as in 127.0.0.1:9404", c.At)
	}
	token, err := input.Secret("--token-file", c.TokenFile, TokenVariable)
	if err != nil {
		return err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := (&http.Client{Timeout: callTimeout}).Do(req)
	if err != nil {
		return fmt.Errorf("%w; start the cluster with simrun serve --metrics %s, or write its address with --at", err, c.At)
	}
	defer resp.Body.Close()
	var failed struct{ Error string }
	text, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return err
	case resp.StatusCode != http.StatusOK && json.Unmarshal(text, &failed) == nil && failed.Error != "":
		return input.Wrong(errors.New(failed.Error))
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("%s is not a simrun serve cluster: %s", c.At, resp.Status)
	case out == nil:
		return nil
	}
	return json.Unmarshal(text, out)
}
