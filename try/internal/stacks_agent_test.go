package internal_test

import (
	"strings"
	"testing"

	"trial/try/internal/stacks"
)

func TestSummaryOfAnAgentHasThreadsAndTasks(t *testing.T) {
	const dump = `Thread 0x01 [pool] (most recent call first):
  File "/usr/lib/python3.14/threading.py", line 3 in wait
  File "./app.py", line 7 in work

Current thread 0x02 (most recent call first):
  File "/usr/lib/python3.14/selectors.py", line 4 in select

Name 0x01 pool-1

Task Task-1 (most recent call first):
  File "/srv/app.py", line 9 in consume
`
	const want = `  "pool-1"
    wait (threading.py:3)
    work (app.py:7)
  Task Task-1
    consume (app.py:9)
  and 1 other thread`
	if got := strings.Join(stacks.Summary(stacks.OfAgent(dump, []string{"/srv/app.py"}, func(string) []byte { return nil })), "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestAThreadKeepsItsNameIfTheMainThreadIsInNativeCode(t *testing.T) {
	const dump = "Thread 0x00007f01 [poller] (most recent call first):\n  File \"/srv/app.py\", line 2 in run\n"
	if threads := stacks.OfAgent(dump, nil, func(string) []byte { return nil }); threads[0].Name != `"poller"` {
		t.Error(threads)
	}
}

func TestPythonsSourceShowsAWaitForALock(t *testing.T) {
	const dump = "Thread 0x01 (most recent call first):\n  File \"/site-packages/a.py\", line 2 in run\n"
	threads := stacks.OfAgent(dump, nil, func(string) []byte { return []byte("def run(self):\n    with self._lock:\n") })
	if x := threads[0]; !x.Blocked || x.State != "waits for a lock" {
		t.Error(x)
	}
}
