package main

import (
	"debug/buildinfo"
	"errors"
	"os"
	"path/filepath"
	"time"

	"trial/tools/release/binary"
)

// source is the directory of Trial's main module.
const source = "../.."

// programs are the compiled contents of the image for one architecture.
type programs struct {
	simrun, toolbox []byte
	licenses        map[string][]byte // by file name
	version, commit string
	time            time.Time // of the commit; the start of 1970 for a source without git
}

// buildPrograms compiles simrun and the toolbox.
func buildPrograms(arch string) (*programs, error) {
	if _, err := os.Stat(filepath.Join(source, "cmd", "simrun")); err != nil {
		return nil, errors.New("this command must run in the source of Trial: go -C tools/image run . -o /tmp/image")
	}
	tmp, err := os.MkdirTemp("", "image-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	simrun, toolbox := filepath.Join(tmp, "simrun"), filepath.Join(tmp, "toolbox")
	if err := binary.Build(source, "./cmd/simrun", simrun, "linux", arch); err != nil {
		return nil, err
	}
	// Without the commit, the layer of the toolbox is the same in many versions.
	if err := binary.Build(".", "./toolbox", toolbox, "linux", arch, "-buildvcs=false"); err != nil {
		return nil, err
	}
	return readPrograms(tmp)
}

// readPrograms reads simrun and the toolbox from a directory.
func readPrograms(dir string) (*programs, error) {
	simrun, toolbox := filepath.Join(dir, "simrun"), filepath.Join(dir, "toolbox")
	var err error
	keep := func(data []byte, e error) []byte {
		err = errors.Join(err, e)
		return data
	}
	p := &programs{simrun: keep(os.ReadFile(simrun)), toolbox: keep(os.ReadFile(toolbox)), licenses: map[string][]byte{
		"LICENSE":                  keep(os.ReadFile(filepath.Join(source, "LICENSE"))),
		"NOTICE":                   keep(os.ReadFile(filepath.Join(source, "NOTICE"))),
		"LICENSES-OF-DEPENDENCIES": keep(binary.Licenses(source, simrun)),
		"LICENSES-OF-THE-TOOLBOX":  keep(binary.Licenses(".", toolbox)),
	}}
	if err != nil {
		return nil, err
	}
	return p, p.readVersion(simrun)
}

// readVersion reads version, commit and time from the binary of simrun.
func (p *programs) readVersion(simrun string) error {
	info, err := buildinfo.ReadFile(simrun)
	if err != nil {
		return err
	}
	p.version, p.time = info.Main.Version, time.Unix(0, 0).UTC()
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			p.commit = s.Value
		case "vcs.time":
			p.time, err = time.Parse(time.RFC3339, s.Value)
		}
	}
	return err
}
