package project

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// Tmpfs is a directory in memory.
type Tmpfs struct {
	Target   string
	Mode     uint32
	UID, GID uint32
}

const openMode = 0o1777

// readTmpfs reads the key tmpfs, and the volumes of that type.
func (s *Service) readTmpfs() error {
	for _, v := range s.Volumes {
		if v.Type != types.VolumeTypeTmpfs {
			continue
		}
		options := cmp.Or(v.Tmpfs, &types.ServiceVolumeTmpfs{})
		s.InMemory = append(s.InMemory, Tmpfs{Target: path.Clean(v.Target), Mode: cmp.Or(options.Mode&0o7777, openMode)})
		if options.Size != 0 {
			s.unreadOptions = append(s.unreadOptions, "size")
		}
	}
	for _, text := range s.Tmpfs {
		target, options, _ := strings.Cut(text, ":")
		t := Tmpfs{Target: path.Clean(target), Mode: openMode}
		for option := range strings.SplitSeq(options, ",") {
			err := s.readTmpfsOption(&t, option)
			if err != nil {
				return fmt.Errorf("the option %q of its tmpfs is wrong; write one such as mode=1777 or uid=1000", option)
			}
		}
		s.InMemory = append(s.InMemory, t)
	}
	for _, t := range s.InMemory {
		if !path.IsAbs(t.Target) || t.Target == "/" {
			return fmt.Errorf("the target %q of its tmpfs must be an absolute path other than /", t.Target)
		}
	}
	return nil
}

// harmlessOptions describe a tmpfs of a machine, or concern only devices and setuid programs, which a machine cannot make.
var harmlessOptions = []string{"", "rw", "exec", "dev", "nodev", "suid", "nosuid", "relatime"}

func (s *Service) readTmpfsOption(t *Tmpfs, option string) (err error) {
	var n uint64
	switch name, value, _ := strings.Cut(option, "="); {
	case name == "mode":
		n, err = strconv.ParseUint(value, 8, 12)
		t.Mode = uint32(n)
	case name == "uid":
		n, err = strconv.ParseUint(value, 10, 32)
		t.UID = uint32(n)
	case name == "gid":
		n, err = strconv.ParseUint(value, 10, 32)
		t.GID = uint32(n)
	case !slices.Contains(harmlessOptions, name):
		s.unreadOptions = append(s.unreadOptions, name)
	}
	return err
}

// scratchDir matches the directories in which no database has its data.
var scratchDir = regexp.MustCompile(`^(/var)?/(tmp|run|log|dev)(/|$)`)

// mayKeepDataInMemory reports whether a restart may empty a database. Files for tests often do that for speed.
func (s *Service) mayKeepDataInMemory() bool {
	data := s.Env()["PGDATA"] + "/"
	return slices.ContainsFunc(s.InMemory, func(t Tmpfs) bool { return !scratchDir.MatchString(t.Target) || strings.HasPrefix(data, t.Target+"/") })
}
