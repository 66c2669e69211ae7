package report

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"trial/internal/file/atomicfile"
)

// The next run reuses the folder of the reports, which may also hold the user's files, with any names. So a list in the folder has the
// checksum of each file that Trial wrote, and only a file that still has this checksum is removed.

const listFile = ".trial-files"

// listLine returns a line of the list, in the format of sha256sum.
func listLine(name string, content []byte) string {
	return fmt.Sprintf("%x  %s\n", sha256.Sum256(content), name)
}

// saveOwn writes a file whole or not at all, and lists it for removeOwnFiles. It creates the folder.
func saveOwn(dir, name string, content []byte) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	list, err := os.OpenFile(filepath.Join(dir, listFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return err
	}
	_, err = list.WriteString(listLine(name, content))
	if err := cmp.Or(err, list.Close()); err != nil {
		return err
	}
	return atomicfile.Save(filepath.Join(dir, name), content)
}

// hasOwnFiles reports whether saveOwn has written to a folder.
func hasOwnFiles(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, listFile))
	return err == nil
}

// removeOwnFiles removes the files that saveOwn has written, unless they were changed since. It spares the file at the path keep.
func removeOwnFiles(dir, keep string) (err error) {
	if !hasOwnFiles(dir) {
		return nil
	}
	list, err := os.ReadFile(filepath.Join(dir, listFile))
	if err != nil {
		return err
	}
	kept, _ := os.Stat(keep)
	left := ""
	for line := range strings.Lines(string(list)) {
		_, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "  ")
		file := filepath.Join(dir, filepath.Base(name))
		info, missing := os.Lstat(file)
		if missing != nil || !info.Mode().IsRegular() {
			continue
		}
		if content, _ := os.ReadFile(file); listLine(name, content) != line {
			continue
		}
		if os.SameFile(info, kept) {
			left += line
		} else if failed := os.Remove(file); failed != nil {
			left, err = left+line, failed
		}
	}
	if left == "" {
		return os.Remove(filepath.Join(dir, listFile))
	}
	return cmp.Or(err, atomicfile.Save(filepath.Join(dir, listFile), []byte(left)))
}
