package main

import (
	"errors"
	"io/fs"
	"os"

	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/control"
	"trial/internal/file/input"
)

// secretVariable has the secret of the nodes. Secrets are in files or in the environment, because other users can see a
// command line.
const secretVariable = "SIMRUN_SECRET"

// readToken sets the token of the control port. It creates a missing file, which only its owner may read.
func (s *serveCommand) readToken(f *pflag.FlagSet) (err error) {
	const flag = "--ctl-token-file"
	if s.metrics == "" {
		if f.Changed("ctl-token-file") {
			return usagef("%s needs --metrics with the address of the control port", flag)
		}
		return nil
	}
	if _, err := os.Stat(s.token); s.token != "" && errors.Is(err, fs.ErrNotExist) {
		if err := control.CreateToken(s.token); err != nil {
			return usagef("%s: %w", flag, err)
		}
	}
	s.cfg.ControlToken, err = input.Secret(flag, s.token, control.TokenVariable)
	return err
}
