package oauth

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// keySource has the keys of sasl.oauthbearer.jwks.endpoint.url.
type keySource interface {
	Service
	// keys returns the current keys. Read only.
	keys() ([]jose.JSONWebKey, error)
	// missing is called when a token needs a key that is not among them.
	missing()
}

func newKeySource(s *settings) keySource {
	path, remote := s.location(keysURL)
	if remote == nil {
		return &keyFile{path: path}
	}
	return &remoteKeys{
		endpoint: newEndpoint(s, remote, prefix+"jwks.endpoint.retry.backoff"), wake: make(chan struct{}, 1),
		interval: s.duration(prefix+"jwks.endpoint.refresh.ms", time.Millisecond, 1),
	}
}

// keyFile reads a JWKS for each token, so that a change has an effect at once (JwksFileVerificationKeyResolver).
type keyFile struct {
	path string

	mu     sync.Mutex
	data   []byte
	parsed []jose.JSONWebKey // from data
}

func (f *keyFile) Start(_ context.Context, logger *slog.Logger) error {
	keys, err := f.keys()
	if err == nil {
		logKeys(logger, f.path, keys)
	}
	return err
}

func logKeys(logger *slog.Logger, where string, keys []jose.JSONWebKey) {
	if len(keys) == 0 {
		logger.Warn(fmt.Sprintf("the JWKS has no key for signatures, so all tokens are rejected; RSA keys need %d bits", minRSABits), "jwks", where)
		return
	}
	logger.Debug("read the JWKS", "jwks", where, "keys", len(keys))
}

func (f *keyFile) Close()   {}
func (f *keyFile) missing() {}

func (f *keyFile) keys() ([]jose.JSONWebKey, error) {
	data, err := readFile(keysURL, f.path)
	if err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.data == nil || !bytes.Equal(data, f.data) {
		parsed, err := parseKeys(data)
		if err != nil {
			return nil, fmt.Errorf("%s: %s: %w", keysURL, f.path, err)
		}
		f.data, f.parsed = data, parsed
	}
	return f.parsed, nil
}

// remoteKeys fetches a JWKS periodically, and after a token with an unknown key (RefreshingHttpsJwks). After an error the last keys
// stay in use.
type remoteKeys struct {
	background
	endpoint *endpoint
	interval time.Duration
	wake     chan struct{}
	current  atomic.Pointer[[]jose.JSONWebKey]
}

// missingPause is the least time between two requests for unknown keys. Clients that are not authenticated cause them.
const missingPause = time.Second

func (r *remoteKeys) Start(ctx context.Context, logger *slog.Logger) error {
	if err := r.refresh(ctx, r.endpoint.atStart(), logger); err != nil {
		return err
	}
	r.run(func(ctx context.Context) {
		ticker := time.NewTicker(r.interval)
		defer ticker.Stop()
		for pause := time.Duration(0); sleep(ctx, pause); {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				pause = 0
			case <-r.wake:
				pause = min(missingPause, r.interval)
			}
			if err := r.refresh(ctx, r.endpoint, logger); err != nil && ctx.Err() == nil {
				logger.Warn("the last JWKS stays in use", "error", err)
			}
		}
	})
	return nil
}

func (r *remoteKeys) refresh(ctx context.Context, e *endpoint, logger *slog.Logger) error {
	var keys []jose.JSONWebKey
	data, err := e.call(ctx, http.MethodGet, nil, "")
	if err == nil {
		keys, err = parseKeys(data)
	}
	if err != nil {
		return fmt.Errorf("%s: %s: %w", keysURL, e, err)
	}
	r.current.Store(&keys)
	logKeys(logger, e.String(), keys)
	return nil
}

func (r *remoteKeys) keys() ([]jose.JSONWebKey, error) {
	if keys := r.current.Load(); keys != nil {
		return *keys, nil
	}
	return nil, errors.New("the JWKS has not been fetched")
}

func (r *remoteKeys) missing() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}
