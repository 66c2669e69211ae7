package main

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/wire"
)

const (
	// waitPause is the pause between two attempts.
	waitPause = 50 * time.Millisecond
	// attemptLimit ends an attempt whose packets may have been lost.
	attemptLimit = 5 * time.Second
)

func newWait() *cobra.Command {
	var timeout time.Duration
	var onlyTLS bool
	cmd := &cobra.Command{
		Use:   "wait [ADDRESS...]",
		Short: "Wait until brokers are ready",
		Long: `wait returns as soon as a broker responds at each address (default: ` + defaultAddress + `).
A broker of simrun serve responds only when it has its topics, users, ACLs and
quotas. wait needs no password and no certificate, whatever the listener
requires. The exit status is 1 after the timeout, so it also is a health check.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			addrs, err := waitAddresses(args)
			if err != nil {
				return err
			}
			if timeout <= 0 {
				return usagef("--timeout %v: write a time above 0, as in 30s", timeout)
			}
			signaled, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
			defer stop()
			ctx, cancel := context.WithTimeout(signaled, timeout)
			defer cancel()
			for _, addr := range addrs {
				if err := awaitBroker(ctx, addr, onlyTLS); signaled.Err() != nil {
					return errInterrupted
				} else if err != nil {
					return fmt.Errorf("%s is not ready after %v: %w", addr, timeout, err)
				}
			}
			return nil
		},
	}
	cmd.Flags().DurationVar(&timeout, "timeout", time.Minute, "time limit for all addresses")
	cmd.Flags().BoolVar(&onlyTLS, "tls", false, "use only TLS; otherwise a listener with TLS logs an attempt without it")
	return cmd
}

// waitAddresses reads addresses in the forms of bootstrap.servers and of listeners.
func waitAddresses(args []string) (addrs []string, err error) {
	if len(args) == 0 {
		return []string{defaultAddress}, nil
	}
	for text := range strings.SplitSeq(strings.Join(args, ","), ",") {
		addr := strings.TrimSpace(text)
		if _, rest, ok := strings.Cut(addr, "://"); ok {
			addr = rest
		}
		_, port, _ := net.SplitHostPort(addr) // empty after an error
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return nil, usagef("address %q: write host:port, as in %s", text, defaultAddress)
		}
		addrs = append(addrs, addr)
	}
	return addrs, nil
}

var (
	errNoResponse = errors.New("the port is open, but no broker responds")
	errNotKafka   = errors.New("the port is open, but its program is no Kafka broker, or closes the connection")
)

// awaitBroker tries until a broker responds. When ctx ends, it returns the reason of the last attempt.
func awaitBroker(ctx context.Context, addr string, onlyTLS bool) (why error) {
	for {
		err := probeBroker(ctx, addr, onlyTLS)
		if errors.Is(err, errNotKafka) && !onlyTLS {
			err = probeBroker(ctx, addr, true)
		}
		if err == nil {
			return nil
		}
		if why == nil || ctx.Err() == nil {
			why = err
		}
		select {
		case <-ctx.Done():
			return why
		case <-time.After(waitPause):
		}
	}
}

// probeBroker sends ApiVersions, which a broker answers before SASL, too.
func probeBroker(ctx context.Context, addr string, encrypted bool) error {
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	raw, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
	if err != nil {
		if op := new(net.OpError); errors.As(err, &op) {
			return op.Err
		}
		return err
	}
	defer raw.Close()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	conn, wantsCertificate := raw, false
	if encrypted {
		host, _, _ := net.SplitHostPort(addr) // was checked
		conn = tls.Client(raw, &tls.Config{
			ServerName:         host,
			InsecureSkipVerify: true, // the probe sends no secret and uses no data of the response
			// A broker starts handshakes only when it is ready. Without a certificate the probe gets no further.
			GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
				wantsCertificate = true
				return nil, errors.Join(raw.Close(), net.ErrClosed)
			},
		})
	}
	switch err := askVersions(conn); {
	case err == nil || wantsCertificate:
		return nil
	case ctx.Err() != nil:
		return errNoResponse
	}
	return errNotKafka
}

// askVersions returns an error unless the other side responds to ApiVersions.
func askVersions(conn net.Conn) error {
	const correlationID, most = 0x7761_6974, 1 << 16
	name, req := "simrun-wait", kmsg.NewPtrApiVersionsRequest()
	frame := wire.AppendRequest(make([]byte, 4), req, correlationID, &name)
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	if _, err := conn.Write(frame); err != nil {
		return err
	}
	var size [4]byte
	if _, err := io.ReadFull(conn, size[:]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint32(size[:])
	if n < 4 || n > most {
		return errNotKafka
	}
	answer := make([]byte, n)
	if _, err := io.ReadFull(conn, answer); err != nil {
		return err
	}
	if binary.BigEndian.Uint32(answer) != correlationID {
		return errNotKafka
	}
	_, err := wire.ParseResponse(answer, req.ResponseKind())
	return err
}
