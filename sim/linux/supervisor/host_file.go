//go:build linux && (amd64 || arm64)

package supervisor

import "os"

// hostFile reads a file of the host without the tape, for a view. Two are equal if the file has not changed between them.
type hostFile struct {
	path           string
	size, modified int64
}

func hostFileAt(path string) (hostFile, error) {
	info, err := os.Stat(path)
	if err != nil {
		return hostFile{}, err
	}
	return hostFile{path, info.Size(), info.ModTime().UnixNano()}, nil
}

func (h hostFile) ReadAt(b []byte, at int64) (int, error) {
	f, err := os.Open(h.path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	return f.ReadAt(b, at)
}
