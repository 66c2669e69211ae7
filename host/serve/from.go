package serve

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// transfer is a log directory and the place of its copy.
type transfer struct{ from, to string }

// originFile is the file in a copy that names its source.
const originFile = ".copied-from"

// origin returns the content of originFile. The cluster id is not enough, because all containers have
// the same one by default.
func (t transfer) origin() string {
	props, _ := readProperties(filepath.Join(t.from, metaProperties)) // the copy of this file reports the error
	return fmt.Sprintf("cluster.id=%s\ndirectory.id=%s\n", props["cluster.id"], props["directory.id"])
}

// done reports whether an earlier start has completed the copy.
func (t transfer) done() bool {
	text, _ := os.ReadFile(filepath.Join(t.to, originFile)) // copyAll reports that the directory is not empty
	return string(text) == t.origin() && isLogDir(t.to)
}

// writeOrigin writes originFile.
func (t transfer) writeOrigin(sync bool) error {
	f, err := os.Create(filepath.Join(t.to, originFile))
	if err != nil {
		return err
	}
	if _, err = f.WriteString(t.origin()); err == nil && sync {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// create creates the directory of the copy with the mode of the source. An existing one keeps its mode.
func (t transfer) create() error {
	info, err := os.Stat(t.from)
	if err != nil {
		return err
	}
	if os.MkdirAll(filepath.Dir(t.to), 0o755) == nil {
		_ = os.Mkdir(t.to, info.Mode().Perm()|0o700) // writable reports the errors
	}
	return writable(t.to)
}

// copyFrom fills the data directories with a copy of Config.From, and returns them. It only reads
// the source. Directories that have the copy from an earlier start stay as they are.
func (d *data) copyFrom(cfg *Config, roots []string) (_ []string, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("from %s: %w", cfg.From, err)
		}
	}()
	sources, err := absolute(cfg.From)
	switch {
	case err != nil:
		return nil, err
	case cfg.Settings[metadataDir] != "":
		return nil, errors.New("do not set metadata.log.dir for a copy: list its directory with the others")
	case d.temporary != "" && len(sources) > 1:
		roots = nil
		for i := range sources {
			roots = append(roots, filepath.Join(d.temporary, strconv.Itoa(i+1)))
		}
	case len(sources) != len(roots):
		return nil, fmt.Errorf("these are %d directories, but there are %d data directories: name one for each", len(sources), len(roots))
	}
	list, clusterID, err := transfers(cfg, sources, roots)
	if err != nil {
		return nil, err
	}
	if cfg.ClusterID == "" {
		cfg.ClusterID = clusterID // with other addresses, peers would derive another one
	}
	if len(list) == 0 {
		cfg.log().Warn(fmt.Sprintf("%s is missing, so this node starts without a copy", nodeDir(sources[0], cfg.Node)))
		return roots, nil
	}
	if !slices.ContainsFunc(list, func(t transfer) bool { return !t.done() }) {
		cfg.log().Info("nothing is copied from " + cfg.From + ": the data directory has a copy already")
		return roots, nil
	}
	return roots, copyAll(list, d.temporary == "")
}

// transfers finds the log directories that this process needs.
func transfers(cfg *Config, sources, roots []string) (list []transfer, clusterID string, err error) {
	for i, source := range sources {
		if slices.ContainsFunc(roots, func(root string) bool { return within(root, source) }) {
			return nil, "", errors.New("the data directory must be outside of it")
		}
		entries, err := os.ReadDir(source)
		if err != nil {
			return nil, "", err
		}
		var found []transfer
		if isLogDir(source) {
			found, entries = []transfer{{source, roots[i]}}, nil
		}
		for _, e := range entries {
			id, err := strconv.ParseInt(strings.TrimPrefix(e.Name(), "n"), 10, 32)
			t := transfer{nodeDir(source, int32(id)), nodeDir(roots[i], int32(id))}
			switch {
			case err != nil || filepath.Base(t.from) != e.Name() || !isLogDir(t.from):
				continue
			case !cfg.allInProcess() && int32(id) != cfg.Node:
				t.to = "" // another process copies it
			case cfg.identity != nil:
				t.to = roots[i]
			}
			found = append(found, t)
		}
		if len(found) == 0 {
			return nil, "", fmt.Errorf("%s is no data directory: it has neither %s nor folders n1, n2 and so on with this file", source, metaProperties)
		}
		props, err := readProperties(filepath.Join(found[0].from, metaProperties))
		if err != nil {
			return nil, "", err
		}
		if clusterID = props["cluster.id"]; clusterID == "" {
			return nil, "", fmt.Errorf("%s in %s has no cluster.id", metaProperties, found[0].from)
		}
		found = slices.DeleteFunc(found, func(t transfer) bool { return t.to == "" })
		if len(found) == 0 && len(cfg.Peers) == 0 { // a further peer may join the copied cluster
			return nil, "", fmt.Errorf("%s is missing: set node.id to the id of a node that has a folder there", nodeDir(source, cfg.Node))
		}
		list = append(list, found...)
	}
	return list, clusterID, nil
}

// within reports whether path is dir or below it, also through links. path need not exist.
func within(path, dir string) bool {
	want, err := os.Stat(dir)
	if err != nil {
		return false
	}
	for ; ; path = filepath.Dir(path) {
		if real, err := filepath.EvalSymlinks(path); err == nil {
			path = real
		}
		if info, err := os.Stat(path); err == nil && os.SameFile(info, want) {
			return true
		}
		if path == filepath.Dir(path) {
			return false
		}
	}
}

// ownEntries returns the names in a directory, without the lock and the folder of the file system.
func ownEntries(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if e.Name() != lockFile && e.Name() != "lost+found" {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// copyAll copies log directories into empty ones. meta.properties comes last, so that an
// interrupted copy is never taken for a complete one.
func copyAll(list []transfer, sync bool) (err error) {
	var locks data
	defer locks.close()
	for _, t := range list {
		if f, err := tryLock(filepath.Join(t.from, lockFile), false); err == nil {
			defer f.Close()
		} else if errors.Is(err, errInUse) {
			return fmt.Errorf("%s is %w: stop its broker, because the copy would be inconsistent", t.from, errInUse)
		}
		if err := t.create(); err != nil {
			return err
		}
		if err := locks.lock(t.to); err != nil {
			return err
		}
		if names, err := ownEntries(t.to); err != nil || len(names) > 0 {
			return errors.Join(err, fmt.Errorf("%s has other data: remove it, or choose an empty data directory", t.to))
		}
	}
	for _, t := range list {
		err = errors.Join(err, t.writeOrigin(sync))
	}
	for _, last := range []bool{false, true} {
		for _, t := range list {
			names, readErr := ownEntries(t.from)
			err = errors.Join(err, readErr)
			for _, name := range names {
				if err == nil && name != originFile && last == (name == metaProperties) {
					err = copyEntry(filepath.Join(t.from, name), filepath.Join(t.to, name), sync)
				}
			}
		}
	}
	if err != nil {
		for _, t := range list {
			names, _ := ownEntries(t.to) // best effort: the next start reports what remains
			for _, name := range names {
				_ = os.RemoveAll(filepath.Join(t.to, name))
			}
		}
	}
	return err
}

// copyEntry copies a file or a folder. The copy has the same mode, but its owner may write it. It has the
// content of links in their place.
// Files keep their time, which retention uses for segments without timestamps.
func copyEntry(from, to string, sync bool) error {
	info, err := os.Stat(from)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		names, err := ownEntries(from)
		if err == nil {
			err = os.Mkdir(to, info.Mode().Perm()|0o700)
		}
		for _, name := range names {
			if err == nil {
				err = copyEntry(filepath.Join(from, name), filepath.Join(to, name), sync)
			}
		}
		return err
	case !info.Mode().IsRegular():
		return &fs.PathError{Op: "copy", Path: from, Err: errors.New("not a regular file")}
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm()|0o600)
	if err != nil {
		return err
	}
	if _, err = io.Copy(out, in); err == nil && sync && info.Size() > 0 {
		err = out.Sync()
	}
	return errors.Join(err, out.Close(), os.Chtimes(to, info.ModTime(), info.ModTime()))
}
