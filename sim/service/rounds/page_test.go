package rounds_test

import (
	"regexp"
	"strings"
	"testing"

	"trial/sim/service"
	"trial/sim/service/rounds"
)

func TestThePageHasTheMapAndTheGrid(t *testing.T) {
	at := func(fault, step, result string) service.Result {
		return service.Result{Family: service.Ends, Service: "app", Fault: fault, Step: step, Result: result}
	}
	rep := rounds.Page{Verdict: "fail", Headline: "a <b>record</b> is lost",
		Map: &service.Map{Services: []service.Service{{Name: "app", Machines: []string{"app-1"}, Reads: []string{"orders"}, Groups: []string{"<script>"}, Peers: []service.Peer{{Name: "db"}}}}},
		Situations: []service.Result{at("kill", "before commit", service.Occurred), at("pause", "before commit", service.Failed), at("pause", "after send", service.NotTried),
			{Family: service.Pairs, Name: "db is away", Result: service.NotReached, Why: "no record"}}}
	page, err := rep.HTML()
	if err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(string(page), "\n", "")
	want := regexp.MustCompile("fail: 1 of 3 situations.*a &lt;b&gt;record.*<svg.*>orders<.*>app<.*>db<.*</svg>.*>kill<.*>pause<" +
		`.*before commit</th><td class="occurred".*class="failed".*after send</th><td></td><td class="not-tried".*pairs.*db is away.*no record.*not reached`)
	if strings.Contains(text, "<script>") || !want.MatchString(text) {
		t.Error(text)
	}
}
