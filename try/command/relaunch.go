package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/escape"
	"trial/sim/service/oci"
	"trial/sim/service/spec"
	"trial/try/internal/relaunch"
	"trial/try/internal/report"
)

const (
	// runInVariable names the image in which simrun try runs a project of images, on any system.
	runInVariable = "TRIAL_RUN_IN"
	// localImage is the name that tools/image gives by default. It is never pulled, because a stranger may have it in a registry.
	localImage = "trial:4.3.0"
)

// releaseImage is the image of this release, if it has one. The linker sets it.
var releaseImage string

// projectToRelaunch returns the trial if it must run in Trial's image. It returns nil for wrong input, which the caller then reports.
func (t *TryCommand) projectToRelaunch(cmd *cobra.Command, args []string) *spec.Spec {
	wanted := runtime.GOOS != "linux" || os.Getenv(runInVariable) != ""
	if !wanted || spec.Relaunched() || t.RealTime || cmd.ArgsLenAtDash() >= 0 {
		return nil
	}
	files := args
	if t.file != "" {
		files = append([]string{t.file}, args...)
	}
	var trial *spec.Spec
	var err error
	switch {
	case t.init && len(files) > 0:
		trial, err = spec.ReadProject(files...)
	default:
		trial, err = t.describe(cmd, args)
	}
	if err != nil || trial == nil || !trial.OnlyImages() {
		return nil
	}
	return trial
}

// relaunch gets the images of a trial here, where the engines and the credentials are, and runs the command in Trial's image.
func (t *TryCommand) relaunch(ctx context.Context, cmd *cobra.Command, args []string, trial *spec.Spec) error {
	if t.look.debugs() {
		return input.Errorf("--debug isn't available here: this test would run in a container, whose ports a debugger can't reach. Run it on Linux, with %s unset", runInVariable)
	}
	l, err := cli.UnlessInterrupted(ctx, func() (*relaunch.Launch, error) { return t.launch(ctx, cmd.Flags(), args, trial) })
	if errors.Is(err, cli.ErrInterrupted) {
		return t.print(cmd, report.NotStarted(), 0)
	} else if err != nil {
		return err
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "for virtual time, %s runs this test in the image %s\n", l.Engine, l.Image)
	var stdin io.Reader
	stdout := cmd.OutOrStdout()
	if t.look.shell {
		stdin = cmd.InOrStdin()
		l.Terminal = term.IsTerminal(int(os.Stdin.Fd())) && !t.json
	} else if len(t.look.at) == 0 { // --at refuses this flag
		l.Args = append(l.Args, "--attached")
	}
	if w, ok := stdout.(*escape.Writer); ok && l.Terminal { // the other simrun escapes its output
		stdout = w.Raw()
	}
	status, err := l.Run(ctx, stdin, stdout, cmd.ErrOrStderr())
	switch {
	case err != nil && ctx.Err() != nil:
		return cli.ErrInterrupted
	case err != nil:
		fmt.Fprintln(cmd.ErrOrStderr(), "simrun:", err)
		return cli.ExitError(cli.ExitStuck)
	case status == cli.ExitPass:
		return nil
	}
	t.junit.Written, t.summary.name = true, os.DevNull // the other simrun has written the result
	return cli.ExitError(status)
}

func (t *TryCommand) launch(ctx context.Context, flags *pflag.FlagSet, args []string, trial *spec.Spec) (*relaunch.Launch, error) {
	err := t.checkOutputs()
	if err != nil {
		return nil, err
	}
	image := cmp.Or(os.Getenv(runInVariable), releaseImage, localImage)
	engine, err := oci.FindEngine(ctx, os.Getenv("TRIAL_CONTAINER_ENGINE"), image, image != localImage)
	if err != nil {
		return nil, input.Errorf("services given as images need Trial's own container image here, but %v. Services given as commands need no container", err)
	}
	t.HideOutputs(trial)
	images, cache, err := trial.HandOverImages()
	if err != nil {
		return nil, err
	}
	dir, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	home, _ := os.UserHomeDir() // for ~ in the files
	l := &relaunch.Launch{Engine: engine, Image: image, Dir: dir, Args: relaunchArguments(flags, args), Inherited: os.Environ(),
		Set: []string{spec.HandoverVariable + "=" + images, cli.ProgramVariable + "=" + cli.Program, "TRIAL_CACHE=" + innerPath(cache),
			summaryVariable + "=" + innerPath(t.summary.file()), "HOME=" + innerPath(home), "PWD=" + innerPath(dir)}}
	l.Set = append(l.Set, relaunch.UserVariables(cache)...)
	cached, _ := filepath.Glob(filepath.Join(cache, "*"))
	err = notOfRoot(cached...)
	for _, folder := range []string{t.artifacts, t.Corpus} {
		if err == nil && folder != "" && !filepath.IsLocal(folder) {
			err = os.MkdirAll(folder, 0o777)
		}
	}
	l.Mounts = slices.Concat(mountsOf(true, dir, cache, t.artifacts, t.Corpus, filepath.Dir(t.junit.Name), t.summary.file()),
		mountsOf(false, append(trial.Inputs(), t.Recorded, spec.RepositoryOf(dir))...))
	return l, err
}

// mountsOf returns the mounts for those paths that are files or folders.
func mountsOf(writable bool, paths ...string) (mounts []relaunch.Mount) {
	for _, name := range paths {
		if info, err := os.Stat(name); err == nil && (info.IsDir() || info.Mode().IsRegular()) {
			name, _ = filepath.Abs(name)
			mounts = append(mounts, relaunch.Mount{Source: name, Writable: writable})
		}
	}
	return mounts
}

// checkOutputs refuses results that root has left, before a search whose files would be lost.
func (t *TryCommand) checkOutputs() error {
	paths := []string{t.Corpus}
	if t.artifacts != "" {
		paths = append(paths, t.artifacts, report.OutputIn(t.artifacts))
	}
	return notOfRoot(paths...)
}

func notOfRoot(paths ...string) error {
	err := relaunch.CheckNotOfRoot(paths...)
	if err != nil {
		return input.Errorf("%v", err)
	}
	return nil
}

// innerPath returns what the container calls an absolute or a relative path.
func innerPath(name string) string { return filepath.ToSlash(relaunch.Path(name)) }

// pathFlags are the flags of a project whose values are paths.
var pathFlags = []string{"file", "artifacts", "corpus", "recorded", "junit", "summary", "load", "schema"}

// relaunchArguments returns the arguments of this command for the container.
func relaunchArguments(flags *pflag.FlagSet, files []string) []string {
	args := []string{"try"}
	flags.Visit(func(f *pflag.Flag) {
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		} else if slices.Contains(pathFlags, f.Name) {
			values[0] = pathArgument(values[0])
		}
		for _, value := range values {
			args = append(args, "--"+f.Name+"="+value)
		}
	})
	return append(args, xslices.Map(files, pathArgument)...)
}

// pathArgument makes an absolute path of Windows relative, so that it is also right in the lines that the container prints.
func pathArgument(name string) string {
	dir, _ := os.Getwd()
	if relative, err := filepath.Rel(dir, name); err == nil && filepath.VolumeName(name) != "" {
		name = relative
	}
	return innerPath(name)
}
