package main

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"trial/internal/textfile"
)

// Secrets are in files or in these environment variables, because other users can see a command line.
const (
	secretVariable = "SIMRUN_SECRET"    // the secret of the nodes
	tokenVariable  = "SIMRUN_CTL_TOKEN" // the token of the control port
)

// maxSecret is the size limit of a file with a secret.
const maxSecret = 64 << 10

// readSecret returns the content of the file of a flag, or without a file that of a variable. It removes the white
// space around it.
func readSecret(flag, file, variable string) (string, error) {
	if file == "" {
		return strings.TrimSpace(os.Getenv(variable)), nil
	}
	f, err := os.Open(file)
	if err != nil {
		return "", usagef("%s: %w", flag, err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxSecret+1))
	if err != nil {
		return "", usagef("%s: %w", flag, err)
	}
	secret := strings.TrimSpace(textfile.Text(string(data)))
	if secret == "" || len(data) > maxSecret {
		return "", usagef("%s %s must have 1 to %d bytes, such as the output of: openssl rand -hex 32", flag, file, maxSecret)
	}
	return secret, nil
}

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
		if err := createToken(s.token); err != nil {
			return usagef("%s: %w", flag, err)
		}
	}
	s.cfg.ControlToken, err = readSecret(flag, s.token, tokenVariable)
	return err
}

// createToken writes a random token. Nodes that start together with the same path all get the token of the first.
func createToken(path string) error {
	draft, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*.tmp")
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name())
	_, err = draft.WriteString(rand.Text() + "\n")
	if err := errors.Join(err, draft.Close()); err != nil {
		return err
	}
	if err := os.Link(draft.Name(), path); err == nil || errors.Is(err, fs.ErrExist) {
		return nil
	}
	return os.Rename(draft.Name(), path) // the file system has no hard links
}
