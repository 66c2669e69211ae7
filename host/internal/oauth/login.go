package oauth

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"trial/engine/kafka/sasl"
)

// Login has the token with which a node authenticates at other nodes, and renews it before it expires
// (ExpiringCredentialRefreshingLogin). Token and Subject may be called from any goroutine, after Start.
type Login struct {
	background
	retrieve   retriever
	subject    string // name of the claim
	extensions []string

	factor, jitter    float64       // part of a token's lifetime after which it is renewed
	minPeriod, buffer time.Duration // least time before a renewal, and between the renewal and the expiry

	current atomic.Pointer[ownToken]
}

// retriever returns a new token.
type retriever func(ctx context.Context) (string, error)

// ownToken is a token of this node.
type ownToken struct {
	text, subject   string
	issued, expires time.Time
}

// The classes for sasl.login.callback.handler.class.
const (
	providerLogin  = "OAuthBearerLoginCallbackHandler"
	unsecuredLogin = "internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler"
)

// NewLogin returns the login for the listeners of other nodes. It reads no file and opens no connection. Unlike in Kafka, a token
// endpoint is used also without a callback handler.
func NewLogin(o Options) (*Login, error) {
	s := &settings{Options: o}
	l := &Login{
		factor: s.fraction("sasl.login.refresh.window.factor", 0.5, 1), jitter: s.fraction("sasl.login.refresh.window.jitter", 0, 0.25),
		minPeriod: s.duration("sasl.login.refresh.min.period.seconds", time.Second, 0), buffer: s.duration("sasl.login.refresh.buffer.seconds", time.Second, 0),
	}
	extension := "extension_"
	if class := s.class("sasl.login.callback.handler.class", providerLogin, unsecuredLogin); class == providerLogin || class == "" && s.Get(tokenURL) != "" {
		l.subject, l.retrieve = s.Get(prefix+"sub.claim.name"), newRetriever(s)
	} else {
		l.subject, extension = s.option("unsecuredLoginPrincipalClaimName", "sub"), "unsecuredLoginExtension_"
		l.retrieve = unsecuredTokens(s, l.subject)
	}
	for _, option := range slices.Sorted(maps.Keys(s.JAAS)) {
		if name, ok := strings.CutPrefix(option, extension); ok {
			if err := sasl.CheckExtension(name, s.JAAS[option]); err != nil {
				s.fail("sasl.jaas.config: %w", err)
			}
			l.extensions = append(l.extensions, name+"="+s.JAAS[option])
		}
	}
	if s.err != nil {
		return nil, s.err
	}
	return l, nil
}

// Token implements sasl.TokenSource.
func (l *Login) Token() (token string, extensions []string) {
	if t := l.current.Load(); t != nil {
		token = t.text
	}
	return token, l.extensions
}

// Subject returns the name of the node's principal.
func (l *Login) Subject() string { return l.current.Load().subject }

// Limits for the pause before a renewal. The longest one applies after a failure.
const (
	minRenewalPause = 200 * time.Millisecond
	maxFailurePause = 10 * time.Second
)

// Start implements Service.
func (l *Login) Start(ctx context.Context, logger *slog.Logger) error {
	if err := l.renew(ctx); err != nil {
		return err
	}
	l.run(func(ctx context.Context) {
		failurePause := minRenewalPause
		for pause := l.pause(time.Now(), rand.Float64()); sleep(ctx, max(pause, minRenewalPause)); {
			if err := l.renew(ctx); err == nil {
				pause, failurePause = l.pause(time.Now(), rand.Float64()), minRenewalPause
			} else if ctx.Err() == nil {
				logger.Warn("the token of this node was not renewed", "expires", l.current.Load().expires, "error", err)
				pause, failurePause = failurePause, min(2*failurePause, maxFailurePause)
			}
		}
	})
	return nil
}

// renew gets a token. Only its form is checked here (ClientJwtValidator): the other nodes verify it.
func (l *Login) renew(ctx context.Context) error {
	text, err := l.retrieve(ctx)
	if err != nil {
		return err
	}
	_, c, _, err := split(text)
	if err != nil {
		return fmt.Errorf("%s: %w", tokenURL, err)
	}
	now := time.Now()
	t := &ownToken{text: text, subject: trim(c.subject(l.subject)), issued: now, expires: time.UnixMilli(c.expiry(now.UnixMilli()))}
	if c.has("iat") {
		t.issued = time.UnixMilli(c.ms("iat"))
	}
	if c.err != nil {
		return fmt.Errorf("%s: %w", tokenURL, c.err)
	}
	l.current.Store(t)
	return nil
}

// pause returns the time until the next renewal. random is from 0 to 1.
func (l *Login) pause(now time.Time, random float64) time.Duration {
	t := l.current.Load()
	part := func(d time.Duration) time.Duration {
		return time.Duration(float64(min(d, maxDuration)) * (l.factor + l.jitter*random))
	}
	left := t.expires.Sub(now)
	if left < l.minPeriod+l.buffer {
		return part(left)
	}
	return max(l.minPeriod, min(t.issued.Add(part(t.expires.Sub(t.issued))).Sub(now), left-l.buffer))
}
