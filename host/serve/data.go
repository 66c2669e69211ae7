package serve

import (
	"bufio"
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// data has the locked directories of the nodes in a cluster.
type data struct {
	nodes     []node
	temporary string // removed at the end; empty if there is none
	clusterID string
	voters    []int32 // voters of the metadata quorum according to the directories; empty if unknown
	locks     []heldLock
	found     int // number of nodes with a folder in the directories, from n1 on
}

// node is a node of the cluster with its log directories.
type node struct {
	id    int32
	dirs  []string // absolute; after those for partitions there may be one only for the metadata log
	parts int      // number of directories for partitions
	meta  string   // directory of the metadata log; empty: the first one
	used  bool     // a directory already has data
}

const (
	metaProperties = "meta.properties"
	lockFile       = ".lock"
)

// openData finds the directories of all nodes, creates missing ones, locks them and checks their
// identity. If a node has several directories, one of them may be unusable, for example because its
// disk has failed. The broker then runs without it.
func openData(cfg *Config) (_ *data, err error) {
	d := &data{}
	defer func() {
		if err != nil {
			d.close()
		}
	}()
	roots, meta, err := cfg.dirs()
	if err != nil {
		return nil, err
	}
	if len(roots) == 0 {
		if d.temporary, err = os.MkdirTemp("", "trial-*"); err != nil {
			return nil, err
		}
		roots = []string{d.temporary}
	}
	if cfg.From != "" {
		if roots, err = d.copyFrom(cfg, roots); err != nil {
			return nil, err
		}
	}
	switch {
	case cfg.identity != nil:
		d.nodes = []node{cfg.identity.node(roots, meta)}
	case slices.ContainsFunc(roots, isLogDir):
		err = d.useLogDirs(roots, meta, cfg.Brokers)
	case len(cfg.Peers) > 0:
		d.nodes = []node{folders(roots, meta, cfg.Node)} // other processes lock the directories of the other nodes
	default:
		err = d.useClusterDirs(roots, meta, cfg.Brokers)
	}
	if err == nil && len(cfg.Peers) > 0 {
		err = d.checkNode(cfg.Node)
	}
	if err == nil {
		err = d.prepare()
	}
	if err == nil {
		err = d.findVoters(cfg)
	}
	if err == nil {
		err = d.chooseClusterID(cfg)
	}
	if err != nil {
		return nil, err
	}
	return d, nil
}

// checkNode checks that the directories of a separate process belong to its node.
func (d *data) checkNode(id int32) error {
	for _, n := range d.nodes {
		if n.id != id {
			return fmt.Errorf("%s belongs to node %d, not to node %d", n.dirs[0], n.id, id)
		}
	}
	return nil
}

// chooseClusterID determines the cluster id. The id in the data must be equal to the configured one.
func (d *data) chooseClusterID(cfg *Config) error {
	want, follows := cfg.ClusterID, ""
	if want == "" && len(cfg.Peers) > 0 {
		want = commonID(cfg.Peers)
		follows = "; the cluster id is made from the peers: use the peers with which the data was created, or set the cluster id if the nodes have new addresses"
	}
	if want == "" && d.clusterID == "" && cfg.identity != nil {
		want = cfg.identity.clusterID()
	}
	for want == "" && d.clusterID == "" {
		var random [16]byte
		_, _ = rand.Read(random[:]) // never fails, as its documentation says
		if id, ok := formatClusterID(random); ok {
			want = id
		}
	}
	if d.clusterID != "" && want != "" && d.clusterID != want {
		return fmt.Errorf("%s belongs to cluster %s, not to cluster %s%s", d.nodes[0].dirs[0], d.clusterID, want, follows)
	}
	d.clusterID = cmp.Or(d.clusterID, want)
	return nil
}

// formatClusterID returns a random id in the format of Kafka (Uuid.randomUuid). ok is false if it begins
// with "-", which looks like an option of a command.
func formatClusterID(id [16]byte) (text string, ok bool) {
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80
	text = base64.RawURLEncoding.EncodeToString(id[:])
	return text, text[0] != '-'
}

// isLogDir distinguishes a log directory of a node from a directory with folders of nodes.
func isLogDir(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, metaProperties))
	return err == nil
}

// useClusterDirs gives every node a folder in each of the directories.
func (d *data) useClusterDirs(roots []string, meta string, brokers int) error {
	all := roots
	if meta != "" && !slices.Contains(roots, meta) {
		all = append(slices.Clone(roots), meta)
	}
	for d.found < MaxBrokers && slices.ContainsFunc(all, func(root string) bool { return isLogDir(nodeDir(root, int32(d.found+1))) }) {
		d.found++
	}
	if brokers == 0 {
		brokers = max(d.found, 1)
	}
	var bad []error
	for _, root := range all {
		err := os.MkdirAll(root, 0o755)
		if err == nil {
			err = d.lock(root)
		}
		if errors.Is(err, errInUse) {
			return err
		}
		if err != nil {
			bad = append(bad, err)
		}
	}
	if len(bad) == len(all) {
		return fmt.Errorf("data directory: %w", bad[0])
	}
	for k := 1; k <= brokers; k++ {
		d.nodes = append(d.nodes, folders(roots, meta, int32(k)))
	}
	return nil
}

// folders returns the folders of a node in the directories of the cluster.
func folders(roots []string, meta string, id int32) node {
	n := node{id: id, parts: len(roots)}
	for _, root := range roots {
		n.dirs = append(n.dirs, nodeDir(root, id))
	}
	if meta != "" {
		n.meta = nodeDir(meta, id)
		if !slices.Contains(roots, meta) {
			n.dirs = append(n.dirs, n.meta)
		}
	}
	return n
}

func nodeDir(root string, id int32) string { return filepath.Join(root, fmt.Sprintf("n%d", id)) }

// prepare creates and locks the directories of all nodes, and checks their identity.
func (d *data) prepare() error {
	for k, n := range d.nodes {
		var bad []error
		for _, dir := range n.dirs {
			if err := writable(dir); err != nil {
				bad = append(bad, err)
				continue
			}
			if err := d.lock(dir); err != nil {
				return err
			}
			props, err := readProperties(filepath.Join(dir, metaProperties))
			if err != nil {
				bad = append(bad, err)
				continue
			}
			if err := d.identify(dir, n.id, props); err != nil {
				return err
			}
			d.nodes[k].used = d.nodes[k].used || props != nil
		}
		if len(bad) == len(n.dirs) {
			return bad[0]
		}
	}
	return nil
}

var errInUse = errors.New("in use by another process")

type fileLock interface {
	Stat() (os.FileInfo, error)
	Close() error
}

type heldLock struct {
	fileLock
	path string
}

// lock locks the file .lock, as Kafka does in each log directory.
func (d *data) lock(dir string) error {
	path := filepath.Join(dir, lockFile)
	for {
		f, err := tryLock(path, true)
		if errors.Is(err, errInUse) {
			return fmt.Errorf("data directory %s is %w", dir, err)
		} else if err != nil {
			return err
		}
		now, err := os.Stat(path)
		if mine, _ := f.Stat(); err == nil && os.SameFile(mine, now) {
			d.locks = append(d.locks, heldLock{f, path})
			return nil
		}
		_ = f.Close() // its owner removed it between open and lock
	}
}

// writable creates a directory and checks that files can be created in it.
func writable(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	probe, err := os.CreateTemp(dir, ".writable-*")
	if err == nil {
		err = errors.Join(probe.Close(), os.Remove(probe.Name()))
	}
	if err != nil {
		return fmt.Errorf("data directory %s is not writable: %w", dir, err)
	}
	return nil
}

// identify checks the meta.properties of a node's directory, if it has one.
func (d *data) identify(dir string, node int32, props map[string]string) error {
	if props == nil {
		return nil
	}
	if props["node.id"] == "" || props["cluster.id"] == "" {
		return fmt.Errorf("%s: %s has no node.id or no cluster.id, so the node and the cluster of this data are unknown", dir, metaProperties)
	}
	if id := props["node.id"]; id != fmt.Sprint(node) {
		return fmt.Errorf("%s belongs to node %s, not to node %d", dir, id, node)
	}
	switch id := props["cluster.id"]; {
	case d.clusterID == "":
		d.clusterID = id
	case id != d.clusterID:
		return fmt.Errorf("%s belongs to cluster %s, but another directory here belongs to cluster %s", dir, id, d.clusterID)
	}
	return nil
}

func (d *data) close() {
	for _, f := range d.locks {
		_ = os.Remove(f.path) // as Kafka does
		_ = f.Close()         // releases the lock
	}
	d.locks = nil
	if d.temporary != "" {
		_ = os.RemoveAll(d.temporary) // best effort: it lies in the system's temporary directory
	}
}

// readProperties reads a file of Java properties. It returns nil if there is none.
func readProperties(path string) (map[string]string, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	props := map[string]string{}
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		if k, v, ok := strings.Cut(lines.Text(), "="); ok && !strings.HasPrefix(k, "#") {
			props[strings.TrimSpace(k)] = strings.TrimSpace(v)
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return props, nil
}
