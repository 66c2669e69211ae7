package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"trial/host/serve"
)

// addresses is the JSON with which serve reports that it is ready.
type addresses struct {
	BootstrapServers string              `json:"bootstrapServers"` // of the first listener, separated by commas
	ClusterID        string              `json:"clusterId"`
	Brokers          []brokerAddress     `json:"brokers"`
	Listeners        []listenerAddresses `json:"listeners"`
	Metrics          string              `json:"metrics,omitempty"`
	CA               string              `json:"ca,omitempty"`
	ClientProperties string              `json:"clientProperties,omitempty"`
	Secrets          string              `json:"secrets,omitempty"` // directory of --cluster
	PID              int                 `json:"pid"`
}

type brokerAddress struct {
	ID        int32             `json:"id"`
	Address   string            `json:"address"`
	Listeners map[string]string `json:"listeners"` // addresses by name
}

type listenerAddresses struct {
	Name             string `json:"name"`
	Protocol         string `json:"protocol"`
	BootstrapServers string `json:"bootstrapServers"`
}

// addressesOf describes a cluster. tlsDir is that of --tls.
func addressesOf(c *serve.Cluster, tlsDir string) addresses {
	addrs, ids := c.Addrs(), c.IDs()
	a := addresses{BootstrapServers: strings.Join(addrs, ","), ClusterID: c.ClusterID(), Listeners: []listenerAddresses{}, PID: os.Getpid()}
	for k, id := range ids {
		b := brokerAddress{ID: id, Address: addrs[k], Listeners: map[string]string{}}
		for _, l := range c.Listeners() {
			if l.Broker != id {
				continue
			}
			if b.Listeners[l.Name] = l.Address; k == 0 {
				a.Listeners = append(a.Listeners, listenerAddresses{l.Name, l.Protocol, strings.Join(c.AddrsOf(l.Name), ",")})
			}
		}
		a.Brokers = append(a.Brokers, b)
	}
	if dir, err := filepath.Abs(tlsDir); err == nil && tlsDir != "" {
		a.CA, a.ClientProperties = filepath.Join(dir, "ca.pem"), filepath.Join(dir, "client.properties")
	}
	return a
}

// announcer reports that a cluster is ready.
type announcer struct {
	json    bool
	file    string
	release func() // not nil while the file is published
}

func (a *announcer) register(f *pflag.FlagSet) {
	f.BoolVar(&a.json, "json", false, "when the cluster is ready, print its addresses as one line of JSON")
	f.StringVar(&a.file, "ready-file", "", "`file` that exists while the cluster is ready, with its addresses as JSON")
}

// prepare removes the file of a process that was killed, and checks that a new one can be written.
func (a *announcer) prepare() error {
	if a.file == "" {
		return nil
	}
	if err := a.checkStale(); err != nil {
		return err
	}
	err := os.Remove(a.file)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		if err = os.WriteFile(a.draft(), nil, 0o644); err == nil {
			err = os.Remove(a.draft())
		}
	}
	var path *fs.PathError
	if errors.As(err, &path) {
		return usagef("--ready-file %s: %w", a.file, path.Err)
	}
	return err
}

// maxReadyFile is more than the size of any file that publish writes.
const maxReadyFile = 1 << 20

// checkStale returns an error unless the file is missing, empty, or from a cluster that has ended.
func (a *announcer) checkStale() error {
	info, err := os.Lstat(a.file)
	switch {
	case err != nil: // prepare reports it, unless the file is missing
		return nil
	case !info.Mode().IsRegular():
		return usagef("--ready-file %s exists and is not a regular file: name a file that serve may replace", a.file)
	case info.Size() == 0:
		return nil
	}
	var data []byte
	if info.Size() <= maxReadyFile {
		if data, err = os.ReadFile(a.file); err != nil {
			return usagef("--ready-file: %w", err)
		}
	}
	var old addresses
	if json.Unmarshal(data, &old) != nil || old.PID <= 0 || old.ClusterID == "" {
		return usagef("--ready-file %s exists and has other content: remove it, or name a new file", a.file)
	}
	if readyFileInUse(a.file, old.PID) {
		return usagef("--ready-file %s belongs to a running cluster (process %d): stop it, or name another file", a.file, old.PID)
	}
	return nil
}

// draft is the name of the file until it is complete.
func (a *announcer) draft() string { return fmt.Sprintf("%s.%d.tmp", a.file, os.Getpid()) }

// publish writes the file and the line on standard output.
func (a *announcer) publish(out io.Writer, log *slog.Logger, addrs addresses) error {
	line, err := json.Marshal(addrs)
	if err != nil {
		return err
	}
	line = append(line, '\n')
	if a.file != "" {
		if err := os.WriteFile(a.draft(), line, 0o644); err != nil {
			return fmt.Errorf("--ready-file: %w", err)
		}
		release := holdReadyFile(a.draft())
		if err := os.Rename(a.draft(), a.file); err != nil {
			release()
			return fmt.Errorf("--ready-file: %w", err)
		}
		a.release = release
	}
	for _, l := range addrs.Listeners {
		if len(addrs.Listeners) > 1 || l.Protocol != "PLAINTEXT" {
			log.Info("listener "+l.Name, "protocol", l.Protocol, "addresses", l.BootstrapServers)
		}
	}
	if addrs.CA != "" {
		log.Info("clients trust " + addrs.CA + "; Kafka's tools take " + addrs.ClientProperties)
	}
	if !a.json {
		line = []byte("serving " + addrs.BootstrapServers + "\n")
	}
	_, _ = out.Write(line) // the brokers serve also if nobody reads the output
	return nil
}

// withdraw removes the file. It does so only once, because the next process may write it during the shutdown.
func (a *announcer) withdraw() {
	if a.release != nil {
		_ = os.Remove(a.file) // it may be gone already
		a.release()
		a.release = nil
	}
}
