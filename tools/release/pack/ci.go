package pack

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

// WriteCI writes the GitHub Action, and the job for GitLab if there is an archive for Linux. Both download an archive, and
// know its checksum.
func (r *Release) WriteCI(dir string, archives []Archive) error {
	files, err := read(r.Source, "ci", "action/*")
	if err != nil {
		return err
	}
	job, err := fs.ReadFile(r.Source, "ci/gitlab-ci.yml")
	if err != nil {
		return err
	}
	base := strings.TrimSuffix(r.Downloads, "/") + "/"
	var list strings.Builder
	for _, a := range archives {
		fmt.Fprintln(&list, a.Platform.runner, a.SHA256, base+a.Name)
	}
	files = append(files, text("action/archives.txt", list.String()), text("action/README.md", r.readme()))
	if i := slices.IndexFunc(archives, func(a Archive) bool { return a.Platform.OS == "linux" }); i >= 0 {
		values := strings.NewReplacer("ARCHIVE", base+archives[i].Name, "CHECKSUM", archives[i].SHA256)
		files = append(files, text("gitlab-ci.yml", values.Replace(string(job))))
	}
	return save(dir, files...)
}
