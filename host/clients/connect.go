package clients

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
)

// Connection is what Connect has found.
type Connection struct {
	*Caller
	Metadata *kmsg.MetadataResponse
	Versions ask.Versions // those that all brokers have
}

// Connect returns a Caller, after it has checked that all brokers of the cluster can be used. Its error says what would be
// right. Each step takes at most 15 seconds, or wait.
func (p *Pool) Connect(ctx context.Context, id string, timeout, wait time.Duration) (*Connection, error) {
	props, bootstrap := &p.props, p.Run.Bootstrap
	if _, errs := props.greetAll(ctx, wait, bootstrap); !slices.Contains(errs, nil) {
		return nil, errors.Join(errs...)
	}
	k, err := p.Caller(id, timeout)
	if err != nil {
		return nil, err
	}
	var m *kmsg.MetadataResponse
	limited, cancel := context.WithTimeout(ctx, min(wait, 15*time.Second))
	defer cancel()
	if err = Retry(limited, func() (err error) { m, err = Metadata(limited, k, false); return err }); errors.Is(err, kerr.SaslAuthenticationFailed) {
		return nil, fmt.Errorf("the cluster has rejected the login of user %s: check the user, its password and sasl.mechanism in --command-config", props.Login().User)
	} else if err != nil {
		return nil, fmt.Errorf("no metadata from %s with security.protocol=%s: %w", strings.Join(bootstrap, ","), props.Protocol(), err)
	}
	var addrs []string
	for _, b := range m.Brokers {
		addrs = append(addrs, net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
	}
	versions, errs := props.greetAll(ctx, wait, addrs)
	common := versions[0]
	for i, v := range versions {
		if errs[i] != nil {
			return nil, fmt.Errorf("broker %d: %w. Each broker must be up at the start, and this machine must reach its address in advertised.listeners", m.Brokers[i].NodeID, errs[i])
		}
		maps.DeleteFunc(common, func(key kmsg.Key, _ int16) bool { return !v.Has(key, 0) })
		for key, most := range common {
			common[key] = min(most, v[key])
		}
	}
	return &Connection{k, m, common}, nil
}

// greetAll connects to brokers at the same time.
func (p *Properties) greetAll(ctx context.Context, wait time.Duration, addrs []string) ([]ask.Versions, []error) {
	ctx, cancel := context.WithTimeout(ctx, min(wait, 10*time.Second))
	defer cancel()
	versions, errs := make([]ask.Versions, len(addrs)), make([]error, len(addrs))
	var all sync.WaitGroup
	for i, addr := range addrs {
		all.Go(func() { versions[i], errs[i] = p.Greet(ctx, addr) })
	}
	all.Wait()
	return versions, errs
}
