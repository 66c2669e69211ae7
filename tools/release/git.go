package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
)

// file is a committed file.
type file struct {
	path string
	data []byte
	exec bool
}

// source is the commit from which a release is made.
type source struct {
	hash    string
	time    time.Time
	author  string // Name <address>
	changed bool   // there are uncommitted changes
	files   []file // sorted by path
}

// git runs git in a directory and returns its output. Line ends of files are not converted.
func git(dir string, stdin io.Reader, args ...string) ([]byte, error) {
	cmd := exec.Command("git", append([]string{"-c", "core.autocrlf=false"}, args...)...)
	cmd.Dir, cmd.Stdin = dir, stdin
	out, err := cmd.Output()
	if exit, is := errors.AsType[*exec.ExitError](err); is {
		return out, fmt.Errorf("git %s in %s: %s", args[0], dir, bytes.TrimSpace(exit.Stderr))
	}
	return out, err
}

func readCommit(dir string) (*source, error) {
	top, err := git(dir, nil, "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, fmt.Errorf("a release is made from a git repository: %w", err)
	}
	dir = strings.TrimSpace(string(top))
	head, err := git(dir, nil, "log", "-1", "--format=%H%n%ct%n%an <%ae>")
	if err != nil {
		return nil, err
	}
	lines := strings.Split(string(head), "\n")
	seconds, err := strconv.ParseInt(lines[1], 10, 64)
	if err != nil {
		return nil, err
	}
	changes, err := git(dir, nil, "status", "--porcelain")
	if err != nil {
		return nil, err
	}
	s := &source{hash: lines[0], time: time.Unix(seconds, 0).UTC(), author: lines[2], changed: len(changes) > 0}
	archive, err := git(dir, nil, "archive", "--format=tar", s.hash)
	if err != nil {
		return nil, err
	}
	for t := tar.NewReader(bytes.NewReader(archive)); ; {
		h, err := t.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, err
		}
		switch h.Typeflag {
		case tar.TypeReg:
			data, err := io.ReadAll(t)
			if err != nil {
				return nil, err
			}
			s.files = append(s.files, file{h.Name, data, h.Mode&0o100 != 0})
		case tar.TypeDir, tar.TypeXGlobalHeader:
		default:
			return nil, fmt.Errorf("%s is no regular file: modules cannot have it", h.Name)
		}
	}
	slices.SortFunc(s.files, func(a, b file) int { return strings.Compare(a.path, b.path) })
	return s, nil
}

// next is a temporary reference for a new commit, before the branch is moved to it.
const next = "refs/release/next"

// commit adds the release to the current branch of the repository in dir and returns the branch. If
// there is no repository, it creates one.
func (r *release) commit(dir string, from *source) (branch string, err error) {
	if err := r.open(dir); err != nil {
		return "", err
	}
	parent, draft := r.parent(dir)
	if _, err := git(dir, r.stream(from, parent, r.identity(from)), "fast-import", "--quiet", "--force"); err != nil {
		return "", err
	}
	defer git(dir, nil, "update-ref", "-d", next)
	same := func(ref string) bool { return hash(dir, ref+"^{tree}") == hash(dir, next+"^{tree}") }
	if tag := "refs/tags/" + r.version; hash(dir, tag) != "" && !same(tag) {
		return "", fmt.Errorf("%s has a tag %s with other files: a published version never changes, choose the next one", dir, r.version)
	}
	if draft || !same("HEAD") {
		if _, err := git(dir, nil, "reset", "--quiet", "--hard", next); err != nil {
			return "", err
		}
	}
	name, err := git(dir, nil, "symbolic-ref", "--short", "HEAD")
	return strings.TrimSpace(string(name)), err
}

// parent returns the parent commit for the release, "" if there is none. An earlier draft of the
// same release is replaced if it has no tag and was not pushed.
func (r *release) parent(dir string) (commit string, draft bool) {
	subject, err := git(dir, nil, "log", "-1", "--format=%s")
	pushed, _ := git(dir, nil, "branch", "--remotes", "--contains", "HEAD")
	if err == nil && string(subject) == r.subject()+"\n" && len(pushed) == 0 && hash(dir, "refs/tags/"+r.version) == "" {
		return hash(dir, "HEAD~"), true
	}
	return hash(dir, "HEAD"), false
}

func (r *release) subject() string { return "Release " + r.version }

// hash returns the commit of a reference, "" if there is none.
func hash(dir, ref string) string {
	out, _ := git(dir, nil, "rev-parse", "--quiet", "--verify", ref) // fails if there is none
	return strings.TrimSpace(string(out))
}

// open creates a repository, or checks that the release can be added to the existing one.
func (r *release) open(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, ".git")); err != nil {
		if entries, _ := os.ReadDir(dir); len(entries) > 0 {
			return fmt.Errorf("%s has files but is no git repository: remove it, or clone the address to it", dir)
		}
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return err
		}
		if _, err := git(dir, nil, "init", "--quiet"); err != nil {
			return err
		}
		_, err := git(dir, nil, "symbolic-ref", "HEAD", "refs/heads/main")
		return err
	}
	changes, err := git(dir, nil, "status", "--porcelain")
	if err != nil {
		return err
	}
	if len(changes) > 0 {
		return fmt.Errorf("%s has changes that are not committed: commit or remove them", dir)
	}
	mod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if err != nil {
		return nil // it has no release yet
	}
	there, _, _ := module.SplitPathVersion(modfile.ModulePath(mod))
	if ours, _, _ := module.SplitPathVersion(r.module); there != ours {
		return fmt.Errorf("%s has the module %s, not %s: use another directory", dir, there, r.module)
	}
	return nil
}

// identity returns the author from the git configuration, or that of the released commit.
func (r *release) identity(from *source) string {
	name, err := git(".", nil, "config", "user.name")
	if err != nil {
		return from.author
	}
	address, err := git(".", nil, "config", "user.email")
	if err != nil {
		return from.author
	}
	return fmt.Sprintf("%s <%s>", bytes.TrimSpace(name), bytes.TrimSpace(address))
}

// stream returns the commit in the format of git fast-import. This command does not change the
// files, whatever git is configured to ignore or to convert.
func (r *release) stream(from *source, parent, identity string) io.Reader {
	var b bytes.Buffer
	message := fmt.Sprintf("%s\n\nMade from commit %s.\n", r.subject(), from.hash)
	fmt.Fprintf(&b, "commit %s\ncommitter %s %d +0000\ndata %d\n%s\n", next, identity, from.time.Unix(), len(message), message)
	if parent != "" {
		fmt.Fprintf(&b, "from %s\n", parent)
	}
	fmt.Fprintln(&b, "deleteall")
	for _, f := range from.files {
		mode := "100644"
		if f.exec {
			mode = "100755"
		}
		fmt.Fprintf(&b, "M %s inline %s\ndata %d\n", mode, f.path, len(f.data))
		b.Write(f.data)
		b.WriteByte('\n')
	}
	return &b
}
