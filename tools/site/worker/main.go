//go:build js

// Command worker is a session of the live page that runs in a worker of the browser: the simulator as
// WebAssembly. It speaks the protocol of simrun play with messages instead of HTTP.
//
// Not here: the session (sim/lessons/play), and the script that starts this program (tools/site).
package main

import (
	"bytes"
	"encoding/json"
	"syscall/js"
	"time"

	"trial/clock"
	"trial/sim/lessons/play"
	"trial/sim/lessons/stories"
)

const frame = time.Second / 30

func main() {
	s, err := play.New(stories.Menu())
	if err != nil {
		panic(err)
	}
	post(s.Greet())
	last := time.Now()
	step := func() {
		now := time.Now()
		s.Run(clock.Duration(min(now.Sub(last), time.Second/4)), func() bool { return time.Since(now) > frame })
		last = now
		if state := s.State(); state != nil {
			post(state)
		}
	}
	js.Global().Set("trialCommand", js.FuncOf(func(_ js.Value, args []js.Value) any {
		var c play.Command
		if err := json.Unmarshal([]byte(args[0].String()), &c); err != nil {
			return err.Error()
		}
		if c.File != "" {
			post(file(s, c.File))
			return nil
		}
		s.Do(c)
		step()
		return nil
	}))
	js.Global().Call("setInterval", js.FuncOf(func(js.Value, []js.Value) any { step(); return nil }), frame.Milliseconds())
	select {}
}

// file returns a file of the session.
func file(s *play.Session, name string) play.File {
	if name == "plan" {
		return play.File{File: name, Text: s.Plan().String()}
	}
	var out bytes.Buffer
	if err := s.Timeline()(&out); err != nil {
		return play.File{File: name, Text: err.Error()}
	}
	return play.File{File: name, Text: out.String()}
}

func post(v any) {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	js.Global().Call("postMessage", string(text))
}
