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
	json bool
	file string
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
	if info, err := os.Lstat(a.file); err == nil && !info.Mode().IsRegular() {
		return usagef("--ready-file %s exists and is not a regular file: name a file that serve may replace", a.file)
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
		if err := os.Rename(a.draft(), a.file); err != nil {
			return fmt.Errorf("--ready-file: %w", err)
		}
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

// withdraw removes the file.
func (a *announcer) withdraw() {
	if a.file != "" {
		_ = os.Remove(a.file) // it may be gone already
	}
}
