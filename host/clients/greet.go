package clients

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/internal/kafka/wire"
)

// Greet connects to one broker and returns its versions. Clients retry in silence if the properties do not fit a listener;
// the error of Greet says what would be right. It does not send the password.
func (p *Properties) Greet(ctx context.Context, addr string) (ask.Versions, error) {
	raw, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to %s: %w", addr, withoutAddresses(err))
	}
	defer raw.Close()
	defer context.AfterFunc(ctx, func() { raw.Close() })()
	nc := raw
	if p.tls != nil {
		host, _, _ := net.SplitHostPort(addr) // it was dialed
		if nc, err = p.tls.Connect(ctx, raw, host); err != nil {
			return nil, fmt.Errorf("TLS with %s failed: %w; %s", addr, err, tlsAdvice(err))
		}
	}
	resp, err := wire.Exchange(nc, "trial", kmsg.NewPtrApiVersionsRequest())
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, fmt.Errorf("%s accepts connections, but does not respond; is it a Kafka listener with security.protocol=%s?", addr, p.Protocol())
	case err != nil && p.tls == nil:
		return nil, fmt.Errorf("%s does not respond as a Kafka listener without TLS (%w); if it has TLS, set security.protocol to SSL or SASL_SSL", addr, withoutAddresses(err))
	case err != nil:
		return nil, fmt.Errorf("%s ended the connection after the TLS handshake (%w); %s", addr, withoutAddresses(err), certificateAdvice)
	}
	v := ask.Versions{}
	for _, k := range resp.(*kmsg.ApiVersionsResponse).ApiKeys {
		v[kmsg.Key(k.ApiKey)] = k.MaxVersion
	}
	if !v.Has(kmsg.Metadata, 0) {
		return nil, fmt.Errorf("%s is not a listener of a broker; it may be that of a controller", addr)
	}
	return v, p.fitsSASL(nc, addr, v)
}

// fitsSASL compares the mechanism with those of a listener.
func (p *Properties) fitsSASL(nc net.Conn, addr string, v ask.Versions) error {
	mechanism := p.login.Mechanism
	if !v.Has(kmsg.SASLHandshake, 1) {
		if mechanism != "" {
			return fmt.Errorf("%s does not have SASL as in Kafka 1.0 and later", addr)
		}
		return nil
	}
	req := kmsg.NewPtrSASLHandshakeRequest()
	req.Version, req.Mechanism = 1, mechanism
	r, err := wire.Exchange(nc, "trial", req)
	if err != nil {
		return nil // some brokers without SASL close the connection
	}
	resp := r.(*kmsg.SASLHandshakeResponse)
	offered := strings.Join(resp.SupportedMechanisms, ", ")
	switch has := resp.ErrorCode != kerr.IllegalSaslState.Code && offered != ""; {
	case mechanism == "" && has:
		return fmt.Errorf("%s needs a login: set security.protocol=SASL_%s, sasl.mechanism (it has %s), and the user with its password", addr, p.Protocol(), offered)
	case mechanism != "" && resp.ErrorCode == kerr.IllegalSaslState.Code:
		return fmt.Errorf("%s has no SASL: set security.protocol=%s", addr, strings.TrimPrefix(p.Protocol(), "SASL_"))
	case mechanism != "" && has && !slices.Contains(resp.SupportedMechanisms, mechanism):
		return fmt.Errorf("%s does not have sasl.mechanism=%s; it has %s", addr, mechanism, offered)
	}
	return nil
}

const certificateAdvice = "it may need a client certificate that it trusts, in ssl.keystore.location, or in ssl.certificate.location and ssl.key.location"

func tlsAdvice(err error) string {
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "name the authority of the brokers in ssl.truststore.location or ssl.ca.location"
	case errors.As(err, new(x509.HostnameError)):
		return "use a name that the certificate has, or set ssl.endpoint.identification.algorithm to nothing"
	case errors.As(err, new(x509.CertificateInvalidError)):
		return "the broker needs a valid certificate"
	case !errors.As(err, new(tls.RecordHeaderError)) && strings.Contains(err.Error(), "remote error"):
		return certificateAdvice
	}
	return "if the listener has no TLS, set security.protocol to PLAINTEXT or SASL_PLAINTEXT"
}

// withoutAddresses removes the addresses from an error of a socket.
func withoutAddresses(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Err
	}
	return err
}
