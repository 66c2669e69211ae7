package shard

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"trial/internal/file/atomicfile"
	"trial/sim/service"
	"trial/try/internal/report"
)

// File returns the path of the report of a shard in a folder of artifacts.
func File(dir string, s service.Shard) string {
	return filepath.Join(dir, fmt.Sprintf("shard-%d-of-%d.json", s.Number, s.Of))
}

var fileName = regexp.MustCompile(`^shard-(\d+)-of-(\d+)\.json$`)

// ofFile returns the shard whose report has a path, if any.
func ofFile(path string) (service.Shard, bool) {
	m := fileName.FindStringSubmatch(filepath.Base(path))
	if m == nil {
		return service.Shard{}, false
	}
	s, err := service.ParseShard(m[1] + "/" + m[2])
	return s, err == nil
}

// Void replaces the report of a shard by one that is no pass. text is the value of --shard. If it is wrong, it may have meant any
// report in the folder.
func Void(dir, text string) error {
	s, err := service.ParseShard(text)
	if err == nil {
		return void(dir, s)
	}
	entries, _ := os.ReadDir(dir) // without a folder there is no report
	var all []error
	for _, e := range entries {
		if s, isReport := ofFile(e.Name()); isReport {
			all = append(all, void(dir, s))
		}
	}
	return errors.Join(all...)
}

func void(dir string, s service.Shard) error {
	r := report.NotStarted()
	r.Part, r.Headline = &report.Part{Shard: s}, unfinished
	r.Failure = r.Headline
	text, _ := json.Marshal(r) // it has only strings and numbers
	err := os.MkdirAll(dir, 0o777)
	if err == nil {
		err = atomicfile.Save(File(dir, s), append(text, '\n'))
	}
	if err != nil {
		_ = os.Remove(File(dir, s)) // a full disk still allows that
	}
	return err
}

// findArtifacts corrects the paths in a report whose folder was moved, as by a download. file is where the report is now.
func findArtifacts(r *report.Report, file string) {
	was, now := r.Part.Folder, filepath.Dir(file)
	if was == "" || was == now {
		return
	}
	r.Part.Folder = now
	for _, x := range slices.Concat([]*report.Report{r}, r.Others) {
		for key, path := range x.Artifacts {
			if name, isBelow := strings.CutPrefix(path, was+"/"); isBelow {
				x.Artifacts[key] = filepath.Join(now, name)
			}
		}
	}
}
