package baseline

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/internal/file/textfile"
	"trial/internal/file/yamlfile"
	"trial/sim/service"
)

// Offer has mistakes that a trial has shown. It is a file among the artifacts, which simrun keep and simrun accept read.
type Offer struct {
	// Folder is that of the trial. In the file it starts at the folder of the offer.
	Folder string `yaml:"folder"`
	// An offer has either one Entry, or All of its trial.
	Entry Entry `yaml:"mistake,omitempty"`
	All   List  `yaml:"mistakes,omitempty"`
	// Gap says why the mistakes may occur in more situations than they list, or is "".
	Gap string `yaml:"gap,omitempty"`

	// An offer that is no longer in the folder SavedIn is a download from CI. Home is the folder of its trial from the working directory.
	SavedIn string `yaml:"saved-in,omitempty"`
	Home    string `yaml:"home,omitempty"`
}

const offersFolder = "mistakes"

// FileOfAll returns the name of the offer with all mistakes of a trial or a shard.
func FileOfAll(artifacts string, s service.Shard) string {
	name := "all.yaml"
	if s.Of > 0 {
		name = fmt.Sprintf("all-%d-of-%d.yaml", s.Number, s.Of)
	}
	return filepath.Join(artifacts, offersFolder, name)
}

var fileOfAll = regexp.MustCompile(`^all(-\d+-of-\d+)?\.yaml$`)

// FileOf returns the name of the offer with one mistake.
func FileOf(artifacts string, e Entry) string {
	return filepath.Join(artifacts, offersFolder, e.ID()+".yaml")
}

// FileOfGroup returns the name of an offer with several mistakes that share a warning, of which e is the first.
func FileOfGroup(artifacts string, e Entry) string {
	return filepath.Join(artifacts, offersFolder, e.ID()+"-group.yaml")
}

// WriteOffer saves an entry of the trial in dir below a folder of artifacts, and returns the name of its file.
func WriteOffer(artifacts, dir string, e Entry) (string, error) {
	file := FileOf(artifacts, e)
	return file, Offer{Folder: dir, Entry: e}.Write(file)
}

// Write saves an offer.
func (o Offer) Write(file string) error {
	dir := filepath.Dir(file)
	err := os.MkdirAll(dir, 0o777)
	o.SavedIn, o.Home, o.Folder = resolved(dir), HomeOf(o.Folder), relative(dir, o.Folder)
	o.Entry, o.All = o.Entry.stored(), xslices.Map(o.All, Entry.stored)
	text, _ := yaml.Marshal(o) // it has only texts and numbers
	return cmp.Or(err, atomicfile.Save(file, text))
}

// HomeOf returns the Home of the trial in a folder.
func HomeOf(dir string) string { return relative(".", dir) }

func resolved(dir string) string {
	dir, _ = filepath.Abs(dir)
	target, _ := filepath.EvalSymlinks(dir)
	return cmp.Or(target, dir)
}

func relative(from, to string) string {
	from, _ = filepath.Abs(from)
	to, _ = filepath.Abs(to)
	name, _ := filepath.Rel(from, to) // they may be on two drives
	return filepath.ToSlash(cmp.Or(name, to))
}

// File returns the file to which the entries belong.
func (o Offer) File() string { return filepath.Join(o.Folder, FileName) }

// Entries returns the mistakes with a reason. Without one they are kept.
func (o Offer) Entries(reason string) List {
	list := o.All
	if len(list) == 0 {
		list = List{o.Entry}
	}
	return xslices.Map(list, func(e Entry) Entry {
		e.Accepted, e.amongAll = reason, len(o.All) > 0
		return e
	})
}

func readOffer(name string) (o Offer, err error) {
	const advice = "%s is not a failure saved by simrun try%s; run the test with -v, and copy its keep: or accept: command"
	text, err := textfile.ReadText(name, "a baseline file", yamlfile.MostBytes)
	if err == nil {
		_, err = yamlfile.Decode(text, &o)
	}
	if err != nil {
		return o, input.Errorf(advice, name, " ("+err.Error()+")")
	} else if o.Entry.Kind == "" && len(o.All) == 0 {
		return o, input.Errorf(advice, name, "")
	}
	for i, e := range o.Entries("any reason") {
		if why := e.whyWrong(); why != "" {
			return o, input.Errorf("%s: entry %d %s", name, i+1, why)
		}
	}
	if dir := filepath.Dir(name); o.SavedIn != "" && o.SavedIn != resolved(dir) {
		o.Folder = o.Home
	} else if !filepath.IsAbs(o.Folder) {
		o.Folder = filepath.Join(dir, o.Folder)
	}
	return o, nil
}

// ReadOffer returns the entry of an offer with one mistake, and the file to which it belongs.
func ReadOffer(name string) (e Entry, file string, err error) {
	o, err := readOffer(name)
	if err == nil && len(o.All) > 0 {
		err = input.Errorf("%s lists several failures; run the test with -v, and copy the keep: command of one of them", name)
	}
	return o.Entry, o.File(), err
}

// ReadOffers returns the offer in a file, or the offers with all mistakes of the trials and shards below a folder.
func ReadOffers(name string) (list []Offer, err error) {
	info, err := os.Stat(name)
	if err != nil || !info.IsDir() {
		o, err := readOffer(name)
		return []Offer{o}, err
	}
	err = fs.WalkDir(os.DirFS(name), ".", func(file string, d fs.DirEntry, err error) error {
		file = filepath.Join(name, file)
		if err != nil || !fileOfAll.MatchString(d.Name()) || filepath.Base(resolved(filepath.Dir(file))) != offersFolder {
			return err
		}
		o, err := readOffer(file)
		list = append(list, o)
		return err
	})
	return list, err
}

// Offered returns the entries of the offers with one mistake below a folder of artifacts.
func Offered(artifacts string) (list List) {
	if artifacts == "" {
		return nil
	}
	files, _ := os.ReadDir(filepath.Join(artifacts, offersFolder)) // a first trial has none
	for _, f := range files {
		e, _, err := ReadOffer(filepath.Join(artifacts, offersFolder, f.Name()))
		if err == nil {
			list = append(list, e.Converted())
		}
	}
	return list
}
