package unittests_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"trial/internal/file/yamlfile"
	"trial/sim/service"
	"trial/sim/service/baseline"
)

func added(t *testing.T, text string, entries ...baseline.Entry) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), baseline.FileName)
	unwritten := os.WriteFile(file, []byte(text), 0o666)
	data, err := baseline.With(file, entries...)
	if unwritten != nil || err != nil {
		t.Fatalf("%v, %v:\n%s", unwritten, err, text)
	}
	return string(data)
}

func TestAnUpdateChangesOnlyItsLines(t *testing.T) {
	again := dropped("unlisted unproven")
	again.Accepted = "soon"
	before := added(t, "# all\n", dropped(""))
	after := strings.NewReplacer("later", "soon", "    - kill at a.py:3\n", "    - a stop\n    - kill at a.py:3\n  unproven: true\n").Replace(before)
	for _, form := range [][2]string{{"\n", "\r\n"}, {"\n", "\r"}, {"(?m)^(.)", "  $1"}, {"    -", "  -"}, {"^", "---\n"}, {"$", "...\n"},
		{"(later|soon|lost|py:3|situations:)\n", "$1 # why\n"}, {"  (accepted|needs)", "  # above\n$0"}, {"lost", `"lost"`}, {"- id", "-\n  id"}} {
		saved := func(text string) string { return regexp.MustCompile(form[0]).ReplaceAllString(text, form[1]) }
		if got := added(t, saved(before), again); got != saved(after) {
			t.Errorf("%q:\n%s", form, got)
		}
		if got := added(t, saved(before), dropped("call"), dropped("file"), dropped("harm")); !strings.Contains(got, strings.Trim(saved(before)[strings.Index(saved(before), "id:"):], ".\n")) {
			t.Errorf("%q with new entries:\n%s", form, got)
		}
	}
}

func TestAnEditedFileIsSavedAsUTF8(t *testing.T) {
	before := added(t, "# all\n", dropped(""))
	want := added(t, before, dropped("call"))
	for _, saved := range []string{"\ufeff" + before, "\xff\xfe" + strings.Join(strings.Split(before, ""), "\x00") + "\x00"} {
		if got := added(t, saved, dropped("call")); got != want {
			t.Errorf("%q became:\n%s", saved, got)
		}
	}
}

func TestOtherFormsKeepTheirCommentsAndEntries(t *testing.T) {
	e := dropped("")
	e.Accepted = "😀 # no comment"
	for _, text := range []string{"# mine", "[] # mine", "# mine\n---\n", "# mine\n~", "-\n# mine\n", `[{"kind": "crash", "accepted": "x"}] # mine`,
		"- {kind: lost, promise: once, step: release, found-by: a kill} # mine", "- trial: a # mine\n  kind: lost\n  promise: once\n  step: release\n  found-by: a kill"} {
		got := added(t, text, e)
		var list baseline.List
		_, err := yamlfile.Decode(got, &list)
		if err != nil || len(list) != 1+strings.Count(text, "crash") || strings.Count(got, "# mine") != 1 || !strings.Contains(got, e.Accepted) {
			t.Errorf("%q: %v\n%s", text, err, got)
		}
	}
}

func TestTheFileDoesNotDependOnTheOrderOfCommands(t *testing.T) {
	all, file := baseline.List{dropped(""), dropped("call"), dropped("unlisted"), dropped("file")}, filepath.Join(t.TempDir(), baseline.FileName)
	var commands sync.WaitGroup
	errs := make([]error, len(all))
	for i, e := range all {
		commands.Go(func() { errs[i] = baseline.Add(file, e) })
	}
	commands.Wait()
	got, _ := os.ReadFile(file)
	want, _ := baseline.With(file+".new", all...)
	if reversed, _ := baseline.With(file+".new", all[3], all[2], all[1], all[0]); len(want) == 0 || !bytes.Equal(got, want) || !bytes.Equal(reversed, want) {
		t.Errorf("%v:\n%s\nwant:\n%s", errs, got, want)
	}
}

func TestDownloadedShardsJoinTheirSituationsAndKeepAReason(t *testing.T) {
	t.Chdir(t.TempDir())
	err := errors.Join(baseline.Add(baseline.FileName, dropped("")), os.Mkdir("shards", 0o777))
	for i, name := range []string{"unlisted", "call"} {
		o := baseline.Offer{Folder: ".", All: baseline.List{dropped(name)}}
		err = errors.Join(err, o.Write(baseline.FileOfAll("out", service.Shard{Number: i + 1, Of: 2})), os.Rename("out", "shards/"+name))
	}
	offers, unread := baseline.ReadOffers("shards")
	for _, o := range offers {
		err = errors.Join(err, baseline.Add(o.File(), o.Entries("all")...))
	}
	list, _ := baseline.Read(baseline.FileName)
	first := list.Accepting(dropped("unlisted unwatched"))
	if err != nil || unread != nil || len(list) != 2 || len(first) != 1 || first[0].Accepted != "later" {
		t.Errorf("%v, %v: %+v", err, unread, list)
	}
}

func TestTheWorkGrowsLikeTheNumberOfEntries(t *testing.T) {
	work := func(n int) float64 {
		list := make(baseline.List, n)
		for i := range list {
			list[i] = dropped("")
			list[i].Subject = fmt.Sprint(i)
		}
		return testing.AllocsPerRun(1, func() { added(t, added(t, "", list...), list...) })
	}
	if few, many := work(5), work(50); many > 15*few {
		t.Errorf("%v allocations for 5 entries, and %v for 50", few, many)
	}
}

func TestNoFileIsWrittenThatCannotBeRead(t *testing.T) {
	e, file := dropped(""), filepath.Join(t.TempDir(), baseline.FileName)
	e.Accepted = strings.Repeat("€", yamlfile.MostBytes/len("€"))
	err := baseline.Add(file, e)
	_, unread := baseline.Read(file)
	if err == nil || unread != nil {
		t.Error(err, unread)
	}
}
