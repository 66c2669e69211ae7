package spec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/kafkadist"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/oci"
	"trial/sim/service/project"
)

// Container says how a service runs an image. What it and the service leave empty comes from the image.
type Container struct {
	// Image is a reference as in Compose, or oci:DIR[:TAG], oci-archive:FILE or docker-archive:FILE.
	Image string
	// Build makes the image. Image is then only its tag.
	Build *oci.Build
	// Entrypoint replaces ENTRYPOINT and CMD unless it is nil.
	Entrypoint []string
	User       string // NAME or ID, and optionally :GROUP
	WorkingDir string // a path in the image
	Mounts     []Mount
	Texts      []project.Text
	Tmpfs      []supervisor.Tmpfs
	// Init gives the signals of the program their default actions, which they do not have for process 1.
	Init bool
	// NoHealthCheck disables the image's HEALTHCHECK.
	NoHealthCheck bool

	image *oci.Image
	Root  *supervisor.Root `json:"-"`
	env   []string         // of the image
	// lacksBytecode says that each start of Python would compile its standard library.
	lacksBytecode bool
}

// Mount is a bind mount. The machine sees a file or directory of the host at Target, and its changes stay in the machine.
type Mount struct {
	Source, Target string
	ReadOnly       bool // a restart loses the changes
}

// Docker's defaults.
const (
	containerPath  = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
	containerGrace = 10 * time.Second
)

func openImages() (*oci.Store, error) {
	dir, err := kafkadist.CacheDir()
	if err != nil {
		return nil, err
	}
	return oci.Open(filepath.Join(dir, "images"), oci.Options{Progress: os.Stderr,
		Mirror: os.Getenv("TRIAL_REGISTRY_MIRROR"), Engine: os.Getenv("TRIAL_CONTAINER_ENGINE"), Pull: os.Getenv("TRIAL_PULL")})
}

// withImages returns the services that have an image. Those with a build come first, because others may name their tags.
func (s *Spec) withImages() []*Service {
	var built, others []*Service
	for _, v := range append(s.releases(), s.loadImages()...) {
		if v.Container != nil && v.Container.Build != nil {
			built = append(built, v)
		} else if v.Container != nil {
			others = append(others, v)
		}
	}
	return append(inBuildOrder(built), others...)
}

// completeImages gets the images, and gives their services what those leave to them.
func (s *Spec) completeImages() error {
	services := s.withImages()
	if len(services) == 0 {
		return nil
	}
	if why := linux.VirtualTime(); why != nil {
		return services[0].Errorf("images need virtual time: %v", why)
	}
	store, err := openImages()
	if err != nil {
		return services[0].Errorf("%v", err)
	}
	err = s.chooseImages()
	if err != nil {
		return err
	}
	known := map[string]*oci.Image{}
	for _, v := range services {
		c := v.Container
		if c.Image == "" && c.Build == nil {
			return v.Errorf("user and init need an image; give service %s one, or leave them out", v.Name)
		}
		key := fmt.Sprintf("%q %#v", c.Image, c.Build)
		if known[key] == nil {
			known[key], err = s.getImage(store, v)
		}
		if err == nil {
			err = v.adopt(known[key])
		}
		if err != nil {
			return v.imageError(err)
		}
		err = s.completeMounts(v)
		if err != nil {
			return err
		}
	}
	s.Doubts = store.Doubts
	return nil
}

// chooseImages applies the pins. It refuses an image that cannot run, before any other is pulled or built.
func (s *Spec) chooseImages() error {
	err := s.applyPins()
	if err != nil {
		return err
	}
	for _, v := range s.withImages() {
		why := project.CheckImage(v.Container.Image, slices.Concat(v.Container.Entrypoint, v.Command))
		if why != nil {
			return v.Errorf("service %s cannot run: %v; give it the image of another database, or leave it out", v.Name, why)
		}
	}
	return nil
}

func (s *Spec) getImage(store *oci.Store, v *Service) (*oci.Image, error) {
	c := v.Container
	if id := v.handedOver(); id != "" {
		return store.Kept(id)
	} else if c.Build == nil {
		return store.Get(context.Background(), c.Image, s.Dir)
	}
	return s.build(store, v)
}

// adopt merges the configuration of an image into a service, by the rules of Docker.
func (v *Service) adopt(im *oci.Image) error {
	c, config := v.Container, im.Config
	user, home, err := im.User(c.User)
	if err != nil {
		return err
	}
	c.image, c.Root = im, &supervisor.Root{Files: im.Files, User: user, Init: c.Init, Tmpfs: c.Tmpfs}
	c.env = append([]string{"PATH=" + containerPath, "HOME=" + home}, config.Env...)
	c.lacksBytecode = im.LacksBytecode()
	switch {
	case c.Entrypoint != nil:
		v.Command = slices.Concat(c.Entrypoint, v.Command)
	case len(v.Command) > 0:
		v.Command = slices.Concat(config.Entrypoint, v.Command)
	default:
		v.Command = slices.Concat(config.Entrypoint, config.Cmd)
	}
	if len(v.Command) > 0 && v.Command[0] == "" { // entrypoint: [""]
		v.Command = v.Command[1:]
	}
	v.Dir, v.Grace = path.Join("/", cmp.Or(c.WorkingDir, config.WorkingDir)), cmp.Or(v.Grace, containerGrace)
	for _, dir := range slices.Sorted(maps.Keys(config.Volumes)) {
		dir = path.Join("/", dir)
		if !slices.ContainsFunc(c.Tmpfs, func(t supervisor.Tmpfs) bool { return t.Target == dir }) {
			v.Volumes = xslices.AppendNew(v.Volumes, dir)
		}
	}
	v.adoptHealthCheck(im)
	if v.StopSignal.Number == 0 && config.StopSignal != "" {
		v.StopSignal, err = linux.ParseSignal(config.StopSignal)
	}
	return err
}

func (v *Service) adoptHealthCheck(im *oci.Image) {
	h, from := &v.Health, im.Config.Healthcheck
	if from == nil || v.Container.NoHealthCheck {
		return
	}
	h.Interval, h.Timeout = cmp.Or(h.Interval, max(from.Interval, 0)), cmp.Or(h.Timeout, max(from.Timeout, 0))
	h.Retries, h.StartPeriod = cmp.Or(h.Retries, max(from.Retries, 0)), cmp.Or(h.StartPeriod, max(from.StartPeriod, 0))
	switch {
	case v.HealthCommand != nil || len(from.Test) < 2:
	case from.Test[0] == "CMD":
		v.HealthCommand = from.Test[1:]
	case len(im.Config.Shell) > 0:
		v.HealthCommand = slices.Concat(im.Config.Shell, from.Test[1:])
	default:
		v.HealthCommand = append([]string{"/bin/sh", "-c"}, from.Test[1:]...)
	}
}

// completeMounts finds the sources of the mounts. A directory that may be written is also a volume.
func (s *Spec) completeMounts(v *Service) error {
	c := v.Container
	for _, target := range append(xslices.Map(c.Mounts, func(m Mount) string { return m.Target }), v.Volumes...) {
		if !path.IsAbs(target) || path.Clean(target) == "/" {
			return v.Errorf("the target %q of a volume of service %s must be an absolute path other than /", target, v.Name)
		}
	}
	for _, t := range c.Texts {
		if t.Err != nil {
			return v.Errorf("service %s: %v", v.Name, t.Err)
		}
		c.Root.Texts = append(c.Root.Texts, supervisor.Text{Target: t.Target, Content: t.Content, Mode: t.Mode, UID: t.UID, GID: t.GID})
	}
	for _, m := range c.Mounts {
		info, err := os.Stat(s.path(m.Source))
		switch {
		case errors.Is(err, fs.ErrNotExist): // Docker would make the directory
			v.Volumes = xslices.AppendNew(v.Volumes, m.Target)
			continue
		case err != nil:
			return v.Errorf("service %s cannot mount %s: %v", v.Name, m.Source, err)
		case !info.IsDir() && !info.Mode().IsRegular():
			s.Notes = append(s.Notes, fmt.Sprintf("%s does not get %s: sockets and devices would bypass the simulation", v.Name, m.Source))
			continue
		case info.IsDir() && !m.ReadOnly:
			v.Volumes = xslices.AppendNew(v.Volumes, m.Target)
		}
		source, err := filepath.EvalSymlinks(s.path(m.Source))
		if err != nil {
			return err
		}
		c.Root.Mounts = append(c.Root.Mounts, supervisor.Mount{Source: source, Target: m.Target})
	}
	return nil
}

// ImageVariables returns the variables that a service has from its image.
func (v *Service) ImageVariables() []string {
	if v.Container == nil {
		return nil
	}
	return v.Container.env
}

// imageHas reports whether a service has an image with a program in its PATH.
func (v *Service) imageHas(name string) bool {
	for _, x := range slices.Backward(slices.Concat(v.ImageVariables(), v.Env)) {
		if list, ok := strings.CutPrefix(x, "PATH="); ok && v.Container != nil {
			return v.Container.image.HasProgram(name, list)
		}
	}
	return false
}

// LacksBytecode reports whether the image of a service has Python without the bytecode of its standard library.
func (v *Service) LacksBytecode() bool { return v.Container != nil && v.Container.lacksBytecode }

// FilesForBytecode returns the files of the image for the run that writes its bytecode.
func (v *Service) FilesForBytecode() *supervisor.RootFile {
	return oci.OpenForBytecode(v.Container.image.Files)
}

// HasSourceOf is oci.Image.HasSourceOf for the image of a service.
func (v *Service) HasSourceOf(name string, bytecode []byte) bool {
	return v.Container.image.HasSourceOf(name, bytecode)
}

// DefaultArtifacts is the usual folder for the files of a run.
const DefaultArtifacts = "simrun-try"
