package spec

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"trial/sim/kafkadist"
)

// HandoverVariable is set for a simrun that another one has started in a container. It has SERVICE=ID, with commas between them,
// for the images that the first one has put into the cache.
const HandoverVariable = "TRIAL_CACHED_IMAGES"

// Relaunched reports whether another simrun has started this one in a container. That has no network and few programs.
func Relaunched() bool { return os.Getenv(HandoverVariable) != "" }

// RepositoryOf returns the root of the git repository that contains a folder, or "". Files and scripts often refer to others in it.
func RepositoryOf(dir string) string {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return ""
}

// OnlyImages reports whether all services run images, so that they need no program of the host.
func (s *Spec) OnlyImages() bool {
	ofHost := func(v *Service) bool {
		return v.Container == nil || v.Container.Image == "" && v.Container.Build == nil
	}
	return len(s.Services) > 0 && !slices.ContainsFunc(s.Services, ofHost)
}

// HandOverImages pulls and builds the images. It returns the value of HandoverVariable, and the folder of the cache.
// The spec need not be complete.
func (s *Spec) HandOverImages() (images, cache string, err error) {
	store, err := openImages()
	if err == nil {
		err = s.chooseImages()
	}
	if err != nil {
		return "", "", err
	}
	var pairs []string
	for _, v := range s.withImages() {
		im, err := s.getImage(store, v)
		if err == nil {
			err = store.Keep(im)
		}
		if err != nil {
			return "", "", v.imageError(err)
		}
		pairs = append(pairs, v.ReleaseName()+"="+im.ID)
	}
	cache, err = kafkadist.CacheDir()
	return strings.Join(pairs, ","), cache, err
}

func (v *Service) imageError(err error) error {
	return v.Errorf("%s of service %s: %v", strings.TrimSpace("the image "+v.Container.Image), v.ReleaseName(), err)
}

// handedOver returns the ID that HandoverVariable has for a service, or "".
func (v *Service) handedOver() string {
	for pair := range strings.SplitSeq(os.Getenv(HandoverVariable), ",") {
		if id, ok := strings.CutPrefix(pair, v.ReleaseName()+"="); ok {
			return id
		}
	}
	return ""
}

// Inputs returns the files and folders of the host that a spec names. Some may not exist.
func (s *Spec) Inputs() []string {
	var named []string
	for _, v := range s.withImages() {
		for _, m := range v.Container.Mounts {
			named = append(named, m.Source)
		}
	}
	for _, v := range s.Services {
		named = append(named, v.Manifest)
	}
	for _, l := range s.LoadsAndSteps() {
		named = append(named, l.File, l.Dir, l.KeyFormat.File, l.ValueFormat.File)
	}
	for _, t := range s.Topics {
		named = append(named, t.KeyFormat.File, t.ValueFormat.File)
	}
	for _, schema := range s.Schemas {
		named = append(named, schema.File)
	}
	paths := append([]string{s.Dir}, s.variables.files...)
	for _, name := range named {
		paths = append(paths, s.path(name))
	}
	for _, name := range s.ComposeFiles {
		paths = append(paths, filepath.Dir(name))
	}
	return paths
}
