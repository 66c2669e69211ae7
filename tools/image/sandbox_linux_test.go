package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"golang.org/x/sys/unix"
)

const (
	boxName = "3f2a9c1b7d10"
	// boxIP stands for the address of a container: a listener on localhost does not receive its connections.
	boxIP = "127.0.0.2"
	// patience ends a test that hangs.
	patience = 2 * time.Minute
)

// sandbox runs an image without a container engine: in a chroot, as the user of the image, with its own network and
// host name, and with its command as process 1. It needs root.
type sandbox struct {
	t      *testing.T
	root   string
	config v1.Config
	env    []string
	thread chan func() // runs functions in the namespaces
	main   *exec.Cmd
	ended  chan struct{}
	stdout output
	stderr output
}

// output is the output of a running process.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

func newSandbox(t *testing.T, img v1.Image, env ...string) *sandbox {
	t.Helper()
	config, err := img.ConfigFile()
	check(t, err)
	s := &sandbox{t: t, root: t.TempDir(), config: config.Config, env: slices.Concat(config.Config.Env, env), thread: make(chan func())}
	check(t, os.Chmod(s.root, 0o755))
	files := mutate.Extract(img)
	defer files.Close()
	check(t, s.unpack("/", files))
	s.write("/etc/hosts", 0o644, "127.0.0.1 localhost\n"+boxIP+" "+boxName+" kafka\n")
	s.write("/dev/null", 0o666, "") // a file is enough
	entered := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		entered <- enterNamespaces()
		for f := range s.thread {
			f()
		}
	}()
	t.Cleanup(func() { close(s.thread) })
	if err := <-entered; err != nil {
		t.Skipf("no permission for namespaces: %v", err)
	}
	return s
}

func enterNamespaces() error {
	if err := unix.Unshare(unix.CLONE_NEWNET | unix.CLONE_NEWUTS); err != nil {
		return err
	}
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	loopback, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	loopback.SetUint16(unix.IFF_UP | unix.IFF_LOOPBACK | unix.IFF_RUNNING)
	return errors.Join(unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, loopback), unix.Sethostname([]byte(boxName)))
}

// inside runs f in the namespaces.
func (s *sandbox) inside(f func() error) error {
	result := make(chan error)
	s.thread <- func() { result <- f() }
	return <-result
}

// unpack writes the content of a tar file to a directory of the sandbox.
func (s *sandbox) unpack(dir string, r io.Reader) error {
	for files := tar.NewReader(r); ; {
		h, err := files.Next()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		path := filepath.Join(s.root, filepath.Join("/", dir, h.Name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		switch h.Typeflag {
		case tar.TypeSymlink:
			err = os.Symlink(h.Linkname, path)
		case tar.TypeDir:
			err = errors.Join(os.MkdirAll(path, 0o755), os.Chmod(path, h.FileInfo().Mode()))
		default:
			data, readErr := io.ReadAll(files)
			err = errors.Join(readErr, writeAtOnce(path, h.FileInfo().Mode(), data))
		}
		if err = errors.Join(err, os.Lchown(path, h.Uid, h.Gid)); err != nil {
			return err
		}
	}
}

// writeAtOnce writes a file that is complete when it appears.
func writeAtOnce(path string, mode os.FileMode, data []byte) error {
	syscall.ForkLock.RLock() // a program cannot be run while a forked process has it open for writing
	defer syscall.ForkLock.RUnlock()
	return errors.Join(os.WriteFile(path+".new", data, mode), os.Chmod(path+".new", mode), os.Rename(path+".new", path))
}

// write copies a file of root into the sandbox, as docker cp does.
func (s *sandbox) write(path string, mode os.FileMode, text string) {
	s.t.Helper()
	path = filepath.Join(s.root, path)
	check(s.t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), writeAtOnce(path, mode, []byte(text))))
}

func (s *sandbox) command(args []string) *exec.Cmd {
	path := args[0]
	if !filepath.IsAbs(path) {
		path = "/usr/bin/" + path
	}
	return &exec.Cmd{Path: path, Args: args, Env: s.env, Dir: s.config.WorkingDir, SysProcAttr: &syscall.SysProcAttr{
		Chroot: s.root, Credential: &syscall.Credential{Uid: user, Gid: user},
	}}
}

// start starts process 1. Without arguments it is the command of the image.
func (s *sandbox) start(args ...string) {
	s.t.Helper()
	if len(args) == 0 {
		args = s.config.Cmd
	}
	cmd, ended := s.command(args), make(chan struct{})
	s.main, s.ended, s.stdout, s.stderr = cmd, ended, output{}, output{}
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr.Cloneflags = &s.stdout, &s.stderr, syscall.CLONE_NEWPID
	check(s.t, s.inside(cmd.Start))
	go func() {
		_ = cmd.Wait() // stop reads the exit code
		close(ended)
	}()
	s.t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have ended
		<-ended
		if s.t.Failed() {
			s.t.Logf("output of the container:\n%s%s", &s.stdout, &s.stderr)
		}
	})
}

// stop does what docker stop does, and returns the exit code.
func (s *sandbox) stop() int {
	s.t.Helper()
	check(s.t, s.main.Process.Signal(syscall.SIGTERM))
	select {
	case <-s.ended:
	case <-time.After(patience):
		s.t.Fatal("SIGTERM does not stop the container")
	}
	return s.main.ProcessState.ExitCode()
}

// exec does what docker exec does.
func (s *sandbox) exec(args ...string) (string, error) {
	var out bytes.Buffer
	cmd := s.command(args)
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := s.inside(cmd.Start); err != nil {
		return "", err
	}
	err := cmd.Wait()
	return out.String(), err
}

func (s *sandbox) mustExec(args ...string) string {
	s.t.Helper()
	out, err := s.exec(args...)
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

// await waits for a condition while the container runs.
func (s *sandbox) await(what string, done func() bool) {
	s.t.Helper()
	for limit := time.After(patience); !done(); {
		select {
		case <-s.ended:
			s.t.Fatalf("the container ended before %s: %v", what, s.main.ProcessState)
		case <-limit:
			s.t.Fatalf("no %s", what)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// awaitLog waits for a pattern in the standard output.
func (s *sandbox) awaitLog(pattern string) {
	s.t.Helper()
	re := regexp.MustCompile(pattern)
	s.await(pattern, func() bool { return re.MatchString(s.stdout.String()) })
}

// dial connects to a port of the container.
func (s *sandbox) dial(port int) (conn net.Conn, err error) {
	err = s.inside(func() error {
		conn, err = net.Dial("tcp", fmt.Sprint(boxIP, ":", port))
		return err
	})
	return conn, err
}

// publish forwards a free port of this machine to a port of the container, and returns its address.
func (s *sandbox) publish(port int) string {
	s.t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(s.t, err)
	var accepting sync.WaitGroup
	s.t.Cleanup(func() {
		_ = l.Close()
		accepting.Wait()
	})
	forward := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // ends when one side closes
		_ = to.Close()
	}
	accepting.Go(func() {
		for outer, err := l.Accept(); err == nil; outer, err = l.Accept() {
			if inner, err := s.dial(port); err != nil {
				_ = outer.Close()
			} else {
				go forward(outer, inner)
				go forward(inner, outer)
			}
		}
	})
	return l.Addr().String()
}
