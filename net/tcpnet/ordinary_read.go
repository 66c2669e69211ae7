//go:build !linux || !(amd64 || arm64) || race

package tcpnet

// socketReader reads the stream of a connection.
type socketReader struct{ conn *Conn }

// Read implements io.Reader.
func (r *socketReader) Read(b []byte) (int, error) { return r.conn.nc.Read(b) }
