package debugger

import (
	"context"
	"fmt"
	"net"

	"trial/internal/file/input"
)

// UsualPort stands for the port that IDEs expect for the runtime, or for a free one if that is taken.
const UsualPort = -1

func listen(port int) (net.Listener, error) {
	l, err := net.Listen("tcp4", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		return nil, input.Errorf("--debug=%d: %v; give another port, or 0 for a free one", port, err)
	}
	return l, nil
}

// CheckPort returns an error if a port cannot be opened. The session opens it only when a debugger can attach.
func CheckPort(port int) error {
	l, err := listen(max(port, 0))
	if err != nil {
		return err
	}
	return l.Close()
}

// arrival is what a goroutine has got from the port: a connection, its bytes, or its end.
type arrival struct {
	link  *Link
	isNew bool
	data  []byte
	ended bool
}

// serve passes on what arrives at a port, until the port is closed. The end of ctx closes it with all connections.
func serve(ctx context.Context, port net.Listener, arrivals chan<- arrival) {
	post := func(a arrival) {
		select {
		case arrivals <- a:
		case <-ctx.Done():
		}
	}
	context.AfterFunc(ctx, func() { _ = port.Close() })
	for {
		client, err := port.Accept()
		if err != nil {
			return
		}
		l := &Link{Client: client, Pending: map[int]bool{}}
		post(arrival{link: l, isNew: true})
		go func() {
			defer context.AfterFunc(ctx, func() { _ = client.Close() })()
			for ended := false; !ended; {
				buffer := make([]byte, 16<<10)
				n, err := client.Read(buffer)
				ended = err != nil
				post(arrival{link: l, data: buffer[:n], ended: ended})
			}
		}()
	}
}
