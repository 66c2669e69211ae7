package main

import (
	"fmt"
	"os"
	"path/filepath"

	"trial/tools/release/binary"
	"trial/tools/release/pack"
)

// taggedClone clones the commit of the release into dir, and tags it. The go command adds version and
// commit to a binary from there.
func (r *release) taggedClone(dir, repo string) error {
	if _, err := git(repo, nil, "clone", "--quiet", repo, dir); err != nil {
		return err
	}
	_, err := git(dir, nil, "tag", "--force", "--no-sign", r.version)
	return err
}

// buildPrograms builds simrun for each platform from the clone. The binaries are written to tmp.
func (r *release) buildPrograms(clone, tmp string) ([]pack.Program, error) {
	var programs []pack.Program
	for _, p := range r.platforms {
		fmt.Fprintf(r.log, "release: building simrun for %s\n", p)
		bin := filepath.Join(tmp, "simrun")
		err := binary.Build(clone, "./cmd/simrun", bin, p.OS, p.Arch, "-buildvcs=true", binary.Setting(r.module+"/try/command.releaseImage", r.image))
		if err != nil {
			return nil, err
		}
		program, err := readProgram(p, clone, bin)
		if err != nil {
			return nil, err
		}
		programs = append(programs, program)
	}
	return programs, nil
}

// readProgram reads a binary that was built in root, the license of Trial, and those of everything that is compiled in.
func readProgram(platform pack.Platform, root, bin string) (p pack.Program, err error) {
	p.Platform = platform
	p.Binary, err = os.ReadFile(bin)
	if err != nil {
		return p, err
	}
	for _, name := range []string{"LICENSE", "NOTICE"} {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return p, err
		}
		p.Licenses = append(p.Licenses, pack.File{Path: name, Data: text})
	}
	others, err := binary.Licenses(root, bin)
	p.Licenses = append(p.Licenses, pack.File{Path: "LICENSES-OF-DEPENDENCIES", Data: others})
	return p, err
}
