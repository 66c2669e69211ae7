//go:build !(amd64 || arm64) || race

package tcpnet

import "golang.org/x/sys/unix"

type message struct{}

// send calls sendmsg once.
func (message) send(fd uintptr, bufs [][]byte, flags int) (int, error) {
	return unix.SendmsgBuffers(int(fd), bufs, nil, nil, flags)
}
