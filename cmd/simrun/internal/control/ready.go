package control

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"trial/host/serve"
	"trial/internal/file/input"
)

// Addresses is the JSON with which serve reports that it is ready.
type Addresses struct {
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

// AddressesOf describes a cluster. tlsDir is that of --tls.
func AddressesOf(c *serve.Cluster, tlsDir string) Addresses {
	addrs, ids := c.Addrs(), c.IDs()
	a := Addresses{BootstrapServers: strings.Join(addrs, ","), ClusterID: c.ClusterID(), Listeners: []listenerAddresses{}, PID: os.Getpid()}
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

// Line returns the JSON with a line break.
func (a Addresses) Line() []byte {
	line, _ := json.Marshal(a) // cannot fail: it has only strings and numbers
	return append(line, '\n')
}

// ReadyFile exists while a cluster is ready. Without a path its methods do nothing.
type ReadyFile struct {
	Path    string
	release func() // not nil while the file is published
}

// Prepare removes the file of a process that was killed, and checks that a new one can be written.
func (f *ReadyFile) Prepare() error {
	if f.Path == "" {
		return nil
	}
	if err := f.checkStale(); err != nil {
		return err
	}
	err := os.Remove(f.Path)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		if err = os.WriteFile(f.draft(), nil, 0o644); err == nil {
			err = os.Remove(f.draft())
		}
	}
	if path, is := errors.AsType[*fs.PathError](err); is {
		return input.Errorf("--ready-file %s: %w", f.Path, path.Err)
	}
	return err
}

// maxReadyFile is more than the size of any file that Publish writes.
const maxReadyFile = 1 << 20

// checkStale returns an error unless the file is missing, empty, or from a cluster that has ended.
func (f *ReadyFile) checkStale() error {
	info, err := os.Lstat(f.Path)
	switch {
	case err != nil: // Prepare reports it, unless the file is missing
		return nil
	case !info.Mode().IsRegular():
		return input.Errorf("--ready-file %s exists and is not a regular file: name a file that serve may replace", f.Path)
	case info.Size() == 0:
		return nil
	}
	var data []byte
	if info.Size() <= maxReadyFile {
		if data, err = os.ReadFile(f.Path); err != nil {
			return input.Errorf("--ready-file: %w", err)
		}
	}
	var old Addresses
	if json.Unmarshal(data, &old) != nil || old.PID <= 0 || old.ClusterID == "" {
		return input.Errorf("--ready-file %s exists and has other content: remove it, or name a new file", f.Path)
	}
	if readyFileInUse(f.Path, old.PID) {
		return input.Errorf("--ready-file %s belongs to a running cluster (process %d): stop it, or name another file", f.Path, old.PID)
	}
	return nil
}

// draft is the name of the file until it is complete.
func (f *ReadyFile) draft() string { return fmt.Sprintf("%s.%d.tmp", f.Path, os.Getpid()) }

// Publish writes the file.
func (f *ReadyFile) Publish(a Addresses) error {
	if f.Path == "" {
		return nil
	}
	if err := os.WriteFile(f.draft(), a.Line(), 0o644); err != nil {
		return fmt.Errorf("--ready-file: %w", err)
	}
	release := holdReadyFile(f.draft())
	if err := os.Rename(f.draft(), f.Path); err != nil {
		release()
		return fmt.Errorf("--ready-file: %w", err)
	}
	f.release = release
	return nil
}

// Withdraw removes the file. It does so only once, because the next process may write it during the shutdown.
func (f *ReadyFile) Withdraw() {
	if f.release != nil {
		_ = os.Remove(f.Path) // it may be gone already
		f.release()
		f.release = nil
	}
}
