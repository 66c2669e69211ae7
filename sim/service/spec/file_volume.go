package spec

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/compose-spec/compose-go/v2/format"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"
)

// volume adds an entry of volumes to a service. A machine sees the files of this computer at their own paths, so a bind mount
// works only if it moves none.
func (v value) volume(s *Service) {
	c, spec := v.mount(), v.r.spec
	source, target := spec.path(expandHome(c.Source)), c.Target
	if !filepath.IsAbs(target) {
		target = filepath.Join(spec.path(s.Dir), target)
	}
	switch bind := c.Type == types.VolumeTypeBind; {
	case c.Target == "":
		v.failf("the volume has no target; write the directory whose files survive a restart, such as data")
	case bind && source != filepath.Clean(target) && hasFiles(source):
		v.failf("Trial cannot mount %s at %s: programs see your files at their own paths. Use that path in the command or as working_dir, "+
			"and name only directories that the service writes, as in volumes: [data]", c.Source, c.Target)
	case bind && c.ReadOnly && source == filepath.Clean(target): // the program sees it anyway
	case c.ReadOnly:
		v.failf("the volume %s would stay empty, because no other machine can write it; leave it out", c.Target)
	default:
		s.Volumes = append(s.Volumes, c.Target)
		if bind {
			c.Source = source
		}
		v.claim(c.Source, s)
	}
}

func (v value) mount() (c types.ServiceVolumeConfig) {
	if v.Kind != yaml.MappingNode {
		c, err := format.ParseVolume(v.text())
		v.check(err)
		return c
	}
	v.fields("a volume", fields{
		"type":      func(v value) { c.Type = v.oneOf(types.VolumeTypeVolume, types.VolumeTypeBind) },
		"source":    func(v value) { c.Source = v.text() },
		"target":    func(v value) { c.Target = v.text() },
		"read_only": func(v value) { c.ReadOnly = v.yes() },
	})
	return c
}

// namedVolume checks an entry of volumes at the top of the file.
func (v value) namedVolume() {
	v.fields("a named volume", fields{"name": nil, "labels": nil, "driver": func(v value) { v.oneOf("local") }})
}

// claim refuses a source that another service has, too.
func (v value) claim(source string, s *Service) {
	if other := v.r.mounted[source]; source != "" && other != "" && other != s.Name {
		v.failf("the services %s and %s cannot share the volume %s: each machine has its own files", other, s.Name, source)
	}
	v.r.mounted[source] = s.Name
}

func hasFiles(path string) bool {
	entries, err := os.ReadDir(path)
	return len(entries) > 0 || err != nil && !errors.Is(err, fs.ErrNotExist)
}
