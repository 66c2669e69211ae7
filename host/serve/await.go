package serve

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

const (
	// waitPause is the pause between two attempts.
	waitPause = 50 * time.Millisecond
	// attemptLimit ends an attempt whose packets may have been lost.
	attemptLimit = 5 * time.Second
)

var (
	errNoResponse = errors.New("the port is open, but no broker responds")
	errNotKafka   = errors.New("the port is open, but its program is no Kafka broker, or closes the connection")
)

// Await waits until a broker in another process responds at an address. It needs no credentials, whatever the listener
// requires. It tries without TLS first, unless onlyTLS is set. When ctx ends, it returns the last attempt's error.
func Await(ctx context.Context, addr string, onlyTLS bool) (why error) {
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
		return cause(err)
	}
	defer raw.Close()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	conn, wantsCertificate := raw, false
	if encrypted {
		host, _, _ := net.SplitHostPort(addr) // Dial has checked it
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
	switch _, err := wire.Exchange(conn, "simrun", kmsg.NewPtrApiVersionsRequest()); {
	case err == nil || wantsCertificate:
		return nil
	case ctx.Err() != nil:
		return errNoResponse
	}
	return errNotKafka
}
