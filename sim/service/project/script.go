package project

import (
	"archive/tar"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"

	"trial/host/serve"
	"trial/internal/data/xslices"
	"trial/internal/file/textfile"
)

// Scripts that create topics have loops, arrays and functions. So an interpreter of the shell follows them. It starts no program:
// tools.go stands in for the usual ones.

// effect is what the command of a service does to the cluster.
type effect struct {
	topics []serve.Topic // in the order of their creation
	users  []User
	// setsACLs says that it calls kafka-acls.
	setsACLs bool
	// complete says that the command ends, and does nothing else but wait and print.
	complete bool
}

// script is the state of an interpretation. The commands of a pipeline run at the same time.
type script struct {
	service *Service

	mu       sync.Mutex
	cluster  Cluster
	calls    int
	unknown  bool
	setsACLs bool
}

// The limits of a script. Only a loop without any command needs that of time.
const mostCalls, deepestShell, longestScript = 10_000, 16, 10 * time.Second

// depthKey is the key of a context for the number of outer shells.
type depthKey struct{}

var errNotFollowed = errors.New("the script cannot be followed")

func interpret(s *Service) effect {
	if len(s.words()) == 0 {
		return effect{}
	}
	ctx, cancel := context.WithTimeout(context.Background(), longestScript)
	defer cancel()
	args := s.words()
	if s.Entrypoint == nil && redpanda.MatchString(s.product()) && args[0] == "topic" {
		args = append([]string{"rpk"}, args...)
	}
	x := &script{service: s}
	outer := interp.HandlerContext{Env: expand.ListEnviron(s.Environment.ToMapping().Values()...), Stdout: io.Discard}
	err := x.run(ctx, outer, `"$@"`, args)
	x.mu.Lock()
	defer x.mu.Unlock()
	return effect{slices.Clone(x.cluster.Topics), slices.Clone(x.cluster.Users), x.setsACLs, err == nil && !x.unknown}
}

// run interprets a text in a new shell.
func (x *script) run(ctx context.Context, outer interp.HandlerContext, text string, args []string) error {
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	depth, _ := ctx.Value(depthKey{}).(int)
	if err != nil || depth > deepestShell {
		return x.giveUp()
	}
	for node := range syntax.Preorder(file) {
		switch n := node.(type) {
		case *syntax.Stmt:
			n.Background = false
		case *syntax.ProcSubst: // it would make a named pipe
			return x.giveUp()
		}
	}
	shell, err := interp.New(interp.Env(outer.Env), interp.StdIO(nil, outer.Stdout, io.Discard), interp.Params(append([]string{"-f", "--"}, args...)...),
		interp.CallHandler(x.count), interp.OpenHandler(x.open),
		interp.StatHandler(x.stat),
		interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return x.exec }))
	if err != nil {
		return err
	}
	return shell.Run(context.WithValue(ctx, depthKey{}, depth+1), file)
}

func (x *script) giveUp() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.unknown = true
	return errNotFollowed
}

func (x *script) count(_ context.Context, args []string) ([]string, error) {
	x.mu.Lock()
	x.calls++
	endless := x.calls > mostCalls
	x.mu.Unlock()
	if endless {
		return nil, x.giveUp()
	}
	return args, nil
}

func (x *script) absolute(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", x.service.WorkingDir, name)
}

// text returns the config or secret at a path, or nil.
func (x *script) text(name string) *Text {
	return xslices.Find(x.service.Texts, func(t *Text) bool { return t.Err == nil && path.Clean(t.Target) == x.absolute(name) })
}

func (x *script) stat(_ context.Context, name string, _ bool) (fs.FileInfo, error) {
	if t := x.text(name); t != nil {
		return (&tar.Header{Name: name, Size: int64(len(t.Content)), Mode: int64(t.Mode)}).FileInfo(), nil
	}
	return os.Stat(x.onHost(name))
}

// onHost returns the source of a mounted file, or "".
func (x *script) onHost(name string) string {
	for _, m := range x.service.Files {
		if rest, ok := strings.CutPrefix(x.absolute(name)+"/", path.Clean(m.Target)+"/"); ok {
			return filepath.Join(m.Source, rest)
		}
	}
	return ""
}

// read returns the text of a mounted file.
func (x *script) read(name string) (text string, ok bool) {
	if t := x.text(name); t != nil {
		return t.Content, true
	}
	info, err := os.Stat(x.onHost(name))
	if err != nil || !info.Mode().IsRegular() || info.Size() > textfile.MiB {
		return "", false
	}
	data, err := os.ReadFile(x.onHost(name))
	return textfile.Text(string(data)), err == nil
}

// open gives redirections the mounted files, and discards what they write.
func (x *script) open(_ context.Context, name string, flag int, _ os.FileMode) (io.ReadWriteCloser, error) {
	text, ok := x.read(name)
	if !ok && flag == os.O_RDONLY && !strings.HasPrefix(name, "/dev/") {
		return nil, x.giveUp()
	}
	return struct {
		io.ReadCloser
		io.Writer
	}{io.NopCloser(strings.NewReader(text)), io.Discard}, nil
}

// exec stands in for a program. It goes on after an unknown one, because a broker's own script may create topics after its start.
func (x *script) exec(ctx context.Context, args []string) error {
	h, name := interp.HandlerCtx(ctx), strings.TrimSuffix(path.Base(args[0]), ".sh")
	if i := slices.Index(args, "--"); strings.HasPrefix(name, "wait-for") && i > 0 {
		return x.run(ctx, h, `"$@"`, args[i+1:])
	}
	if slices.Contains([]string{"sh", "bash", "ash", "dash"}, name) {
		return x.shell(ctx, h, args[1:])
	}
	err := x.tool(h, name, args[1:])
	if !errors.Is(err, errNotFollowed) {
		return err
	}
	if text, ok := x.read(args[0]); ok {
		return x.run(ctx, h, text, args[1:])
	}
	_ = x.giveUp()
	return nil
}

func (x *script) shell(ctx context.Context, h interp.HandlerContext, args []string) error {
	inline := false
	for len(args) > 0 && (strings.HasPrefix(args[0], "-") || args[0] == "pipefail") {
		inline = inline || strings.Contains(args[0], "c")
		args = args[1:]
	}
	switch {
	case len(args) == 0:
		return nil
	case inline:
		return x.run(ctx, h, args[0], args[min(2, len(args)):])
	}
	return x.exec(ctx, args)
}
