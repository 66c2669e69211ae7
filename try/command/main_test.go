//go:debug cryptocustomrand=1

package command

import (
	"bytes"
	"os"
	"testing"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/machine/lessgc"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
)

// TestMain makes the test binary a service, too. Only tests that interrupt a trial at a chosen step run it; tests/e2e/try has the others.
func TestMain(m *testing.M) {
	testapp.RunIfAsked()
	lessgc.Set()
	os.Exit(m.Run())
}

func simrun(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, err bytes.Buffer
	code = cli.Execute(newRoot(), WithWhyTry(args), &out, &err)
	return code, out.String(), err.String()
}

// newRoot returns a simrun that has only the commands of this package.
func newRoot() *cobra.Command {
	root := &cobra.Command{Use: "simrun", SilenceErrors: true, SilenceUsage: true}
	root.SetFlagErrorFunc(cli.FlagError)
	why := &cobra.Command{Use: "why"}
	why.AddCommand(WhyTry())
	root.AddCommand(Try(), Keep(), Accept(), why)
	return root
}

func testBinary() string { return trytest.Must(os.Executable()) }

// tryService runs simrun try with the arguments of trytest.ServiceArgs.
func tryService(t *testing.T, flags, words string) (code int, output string) {
	code, stdout, stderr := simrun(t, trytest.ServiceArgs(testBinary(), flags, words)...)
	return code, stdout + stderr
}

// tryFile runs simrun try with the arguments of trytest.FileArgs.
func tryFile(t *testing.T, text string, files map[string]string, flags ...string) (code int, output string) {
	code, stdout, stderr := simrun(t, trytest.FileArgs(t, testBinary(), text, files, flags...)...)
	return code, stdout + stderr
}
