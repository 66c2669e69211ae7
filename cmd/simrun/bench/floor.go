package bench

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"trial/client"
	"trial/internal/kafka/record"
)

// The floor is the least that replicated writes cost on a machine. Three processes receive record batches, check their CRC,
// append them to a file and pass them on to the two others. They have no requests, offsets, indexes or metadata.
//
// The first byte of a connection is its role. Batches follow. The node responds with the number of bytes that it has appended.
const (
	asFollower  = 'f'
	asLeader    = '1' // it responds after its own append
	asLeaderAll = 'a' // it responds when the followers have responded
)

// FloorFlag is the hidden flag of simrun bench that runs a node of the floor: its directory, its address, and those of the others.
const FloorFlag = "floor-node"

// ServeFloor runs a node of the floor until stdin ends.
func ServeFloor(args []string, stdin io.Reader, out io.Writer) error {
	if len(args) != 1+brokers {
		return fmt.Errorf("--%s needs a directory and %d addresses", FloorFlag, brokers)
	}
	l, err := net.Listen("tcp", args[1])
	if err != nil {
		return err
	}
	go func() {
		_, _ = io.Copy(io.Discard, stdin) // an error also ends it
		l.Close()
	}()
	fmt.Fprintln(out, "serving", l.Addr())
	for {
		c, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return nil
		} else if err != nil {
			return err
		}
		go func() {
			defer c.Close()
			if err := serveFloor(c, args[0], args[2:]); err != nil {
				fmt.Fprintln(out, err)
			}
		}()
	}
}

func serveFloor(c net.Conn, dir string, others []string) error {
	var role [1]byte
	if _, err := io.ReadFull(c, role[:]); err != nil {
		return err
	}
	file, err := os.CreateTemp(dir, "log")
	if err != nil {
		return err
	}
	defer file.Close()
	if role[0] == asFollower {
		return receive(c, file, func(appended int64) error { return respond(c, appended) })
	}
	var followers []*net.TCPConn
	var writers []io.Writer
	for _, addr := range others {
		f, err := dialFloor(addr, asFollower)
		if err != nil {
			return err
		}
		defer f.Close()
		followers, writers = append(followers, f), append(writers, f)
	}
	var watching sync.WaitGroup
	watching.Go(func() { watchFollowers(followers, c, role[0] == asLeaderAll) })
	err = receive(c, io.MultiWriter(append([]io.Writer{file}, writers...)...), func(appended int64) error {
		if role[0] == asLeaderAll {
			return nil
		}
		return respond(c, appended)
	})
	for _, f := range followers {
		err = cmp.Or(err, f.CloseWrite())
	}
	watching.Wait()
	return err
}

// receive checks batches and writes them, all that have arrived at once.
func receive(from io.Reader, to io.Writer, then func(appended int64) error) error {
	buf, have, appended := make([]byte, 256<<10), 0, int64(0)
	for {
		n, err := from.Read(buf[have:])
		if err == io.EOF {
			return nil
		} else if have += n; err != nil || have == len(buf) && len(record.Trim(buf)) == 0 {
			return cmp.Or(err, record.ErrLength)
		}
		whole := record.Trim(buf[:have])
		if len(whole) == 0 {
			continue
		}
		for rest := whole; len(rest) > 0 && err == nil; {
			var b record.Batch
			if b, rest, err = record.Next(rest); err == nil {
				err = b.Check()
			}
		}
		if err == nil {
			_, err = to.Write(whole)
		}
		if appended += int64(len(whole)); err == nil {
			err = then(appended)
		}
		if err != nil {
			return err
		}
		have = copy(buf, buf[len(whole):have])
	}
}

func respond(to io.Writer, appended int64) error {
	_, err := to.Write(binary.BigEndian.AppendUint64(nil, uint64(appended)))
	return err
}

// newest reads the responses that have arrived, and returns the last one.
func newest(from io.Reader, buf []byte) (int64, error) {
	n, err := io.ReadAtLeast(from, buf, 8)
	if whole := (n + 7) &^ 7; err == nil {
		if _, err = io.ReadFull(from, buf[n:whole]); err == nil {
			return int64(binary.BigEndian.Uint64(buf[whole-8:])), nil
		}
	}
	return 0, err
}

// watchFollowers reads the responses of the followers until they have ended. With tell, the producer gets what all of them have.
func watchFollowers(followers []*net.TCPConn, producer net.Conn, tell bool) {
	buf, have, told := make([]byte, 4096), make([]int64, len(followers)), int64(0)
	for {
		slowest := slices.Index(have, slices.Min(have))
		var err error
		if have[slowest], err = newest(followers[slowest], buf); err != nil {
			if !errors.Is(err, io.EOF) {
				producer.Close()
			}
			return
		}
		if all := slices.Min(have); tell && all > told {
			told = all
			_ = respond(producer, all) // receive notices a closed connection
		}
	}
}

func dialFloor(addr string, role byte) (*net.TCPConn, error) {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	if _, err := c.Write([]byte{role}); err != nil {
		c.Close()
		return nil, err
	}
	return c.(*net.TCPConn), nil
}

func (t *target) startFloor(ctx context.Context) error {
	for i := range t.addrs {
		args := []string{"bench"}
		for _, arg := range slices.Concat([]string{t.dir}, t.addrs[i:], t.addrs[:i]) {
			args = append(args, "--"+FloorFlag, arg)
		}
		if _, err := t.spawn(t.program, args...); err != nil {
			return err
		}
	}
	return t.awaitAll(ctx, "serving ")
}

// floor sends the batches of rawProduce to the floor, with as many bytes in flight.
func (m *measurement) floor() error {
	m.ledger = newLedger(m.size, 1, make([]int64, partitions))
	role, requests := byte(asLeader), make([][]byte, brokers)
	if m.acks == client.AcksAll {
		role = asLeaderAll
	}
	for p := range m.partitions {
		requests[p%brokers] = append(requests[p%brokers], m.prepared(p)...)
	}
	each := m.ledger.period * partitions / brokers // records of a request
	var conns []*net.TCPConn
	for _, addr := range m.target.addrs {
		c, err := dialFloor(addr, role)
		if err != nil {
			return err
		}
		context.AfterFunc(m.ctx, func() { c.Close() })
		conns = append(conns, c)
	}
	var stop atomic.Bool
	var sent atomic.Int64
	ended := make(chan struct{}, brokers)
	m.begin()
	defer time.AfterFunc(m.length, func() { stop.Store(true) }).Stop()
	for i, c := range conns {
		go func() {
			n, err := feedFloor(c, requests[i], m.quota()/each/brokers, &stop)
			if sent.Add(n); err != nil {
				m.fail(err)
			}
			ended <- struct{}{}
		}()
	}
	if err := m.await(ended, brokers); err != nil {
		return err
	}
	m.stopClock(sent.Load() * each)
	m.sample.Batches, m.sample.Bytes = sent.Load()*partitions/brokers, sent.Load()*int64(len(requests[0]))
	return m.endFloor(conns)
}

// feedFloor sends a request up to quota times, but at least once. It returns when all are acknowledged.
func feedFloor(c net.Conn, request []byte, quota int64, stop *atomic.Bool) (sent int64, err error) {
	buf := make([]byte, 4096)
	for acked := int64(0); ; acked /= int64(len(request)) {
		for ; sent == 0 || sent-acked < inFlight && sent < quota && !stop.Load(); sent++ {
			if _, err := c.Write(request); err != nil {
				return sent, err
			}
		}
		if acked == sent {
			return sent, nil
		}
		if acked, err = newest(c, buf); err != nil {
			return sent, err
		}
	}
}

// endFloor waits until each node has all bytes in its files, and removes them.
func (m *measurement) endFloor(conns []*net.TCPConn) error {
	var files []string
	var size int64
	err := poll(m.ctx, func() bool {
		entries, _ := os.ReadDir(m.target.dir) // after an error the files are too short
		files, size = nil, 0
		for _, e := range entries {
			if info, err := e.Info(); err == nil {
				files, size = append(files, filepath.Join(m.target.dir, e.Name())), size+info.Size()
			}
		}
		return size == brokers*m.sample.Bytes
	})
	if m.stopCPU(); err != nil {
		return fmt.Errorf("the files have %d bytes instead of %d: %w", size, brokers*m.sample.Bytes, err)
	}
	for _, c := range conns { // the node closes its end after its followers have closed their files
		err = cmp.Or(err, c.CloseWrite())
		_, _ = io.Copy(io.Discard, c) // only its end matters
	}
	for _, f := range files {
		err = cmp.Or(err, os.Remove(f))
	}
	return err
}
