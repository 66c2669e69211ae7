//go:debug cryptocustomrand=1

package command

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/lessgc"
)

func TestMain(m *testing.M) {
	lessgc.Set()
	os.Exit(m.Run())
}

func simrun(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, err bytes.Buffer
	code = cli.Execute(newRoot(), WithWhyTry(args), &out, &err)
	return code, out.String(), err.String()
}

// unbroken returns a text in one line.
func unbroken(text string) string { return strings.Join(strings.Fields(text), " ") }

func readText(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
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
