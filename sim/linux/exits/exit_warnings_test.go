package exits

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func subjectsOf(exits, calm []Exit) (subjects []string) {
	var told Told
	for _, w := range Warnings(exits, calm) {
		isNew := told.Add(w)
		if isNew {
			subjects = append(subjects, w.Subject)
		}
	}
	return subjects
}

func TestEachCauseOfAnExitIsOneWarning(t *testing.T) {
	exit := func(words string, under ...string) Exit {
		return Exit{Cause: Cause{Error: "exit status 1"}, LastWords: []string{words}, Under: under}
	}
	habit := exit("100 records are done")
	habit.Unprovoked = true
	got := subjectsOf([]Exit{
		exit("send failed after 1.5s: n1:9092 lacks [topic a-1] of m-3f2a-beef", "kill n1"),
		exit("send failed after 70µs: 10.0.0.2:9093 lacks [topic a-2, topic a-3] of m-face-77", "kill n2"),
		exit(`{"time":"2026-01-01T00:00:09Z","error":"commit failed"}`, "kill n1"),
		exit("not authorized"), exit("200 records are done", "kill n1"),
	}, []Exit{habit})
	if !slices.Equal(got, []string{"exit status 1: send failed after lacks topic of", "exit status 1: time error commit failed"}) {
		t.Errorf("%q", got)
	}
}

func TestARaceIsOneWarningInEitherOrderAndNoExit(t *testing.T) {
	const a = " at 0x00c0 by goroutine 7:\n  runtime.mapassign()\n      /go/map.go:1 +0x0\n  main.run.func1()\n      /app/main.go:9 +0x4\n\n"
	const b = " at 0x00c0 by main goroutine:\n  a/shop.(*T).add()\n      /app/t.go:3 +0x4\n  main.main()\n      /app/main.go:2 +0x4\n\n"
	const begin, end = "==================\nWARNING: DATA RACE\n", "Goroutine 7 (running) created at:\n  main.main()\n      /app/main.go:1 +0x4\n==================\n"
	var reader RaceReader
	var races []Exit
	for line := range strings.SplitSeq(begin+"Write"+a+"Previous read"+b+end+begin+"Read"+b+"Previous write"+a+end, "\n") {
		c := reader.Read(line)
		if c != nil {
			races = append(races, Exit{Race: true, Cause: *c})
		}
	}
	if got := subjectsOf(races, nil); len(races) != 2 || races[0].Counts() || !slices.Equal(got, []string{"main.run and shop.(*T).add"}) {
		t.Errorf("%q of %v", got, races)
	}
}

func TestOnlyAFailureWithoutAnActiveFaultWarns(t *testing.T) {
	for _, c := range []struct {
		exit Exit
		want int
	}{
		{Exit{Calm: time.Minute}, 1}, {Exit{Calm: time.Minute, Unprovoked: true}, 1},
		{Exit{}, 0}, {Exit{Calm: time.Minute, Clean: true}, 0}, {Exit{Calm: time.Minute, Stopping: true}, 0},
	} {
		if got := Warnings([]Exit{c.exit}, nil); len(got) != c.want {
			t.Errorf("%+v: %+v", c.exit, got)
		}
	}
}

func TestTheLastWordsKeepTheLastWarning(t *testing.T) {
	lines := []string{"WARN old", "ERROR lease lost", "\tat Main.run", "INFO a", "INFO b", "INFO c"}
	if got := LastWords(lines); !slices.Equal(got, []string{"ERROR lease lost", "INFO b", "INFO c"}) {
		t.Error(got)
	}
	if got := LastWords(append(lines, "WARN new")); !slices.Equal(got, []string{"INFO b", "INFO c", "WARN new"}) {
		t.Error(got)
	}
}
