package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// AdminConfig is the configuration of an Admin.
type AdminConfig struct {
	Config
	// APITimeout is default.api.timeout.ms: the time limit of a call with all its retries.
	APITimeout clock.Duration
}

// DefaultAdminConfig returns Kafka's defaults.
func DefaultAdminConfig(bootstrap ...string) AdminConfig {
	cfg := AdminConfig{Config: DefaultConfig(bootstrap...), APITimeout: clock.Minute}
	cfg.Stream, cfg.AllowAutoTopicCreation = "admin", false
	return cfg
}

// Admin changes a cluster and queries its state. Every call sends one request, to any broker or to
// the one that is responsible (offset queries: the leader of the partition). It retries after
// retriable errors until default.api.timeout.ms has passed.
type Admin struct {
	h     engine.Host
	cfg   AdminConfig
	c     *Cluster
	rng   *engine.Stream
	calls []*adminCall // in progress, in the order in which they were made
}

// AdminReply is the result of a call.
type AdminReply struct {
	// Outcome is OK (done), Fail (certainly without effect) or Info (unknown: the call failed, but
	// an attempt may have had an effect).
	Outcome  history.Outcome
	Err      error
	Code     int16
	Attempts int
	// Resp is the last response, nil if the last attempt got none.
	Resp kmsg.Response
}

// NewAdmin makes an Admin. It connects at the first call.
func NewAdmin(h engine.Host, cfg AdminConfig) (*Admin, error) {
	c, err := NewCluster(h, cfg.Config)
	if err != nil {
		return nil, err
	}
	a := &Admin{h: h, cfg: cfg, c: c, rng: h.Stream(cfg.Stream + ".admin")}
	return a, nil
}

// Cluster is the admin's own view of the cluster.
func (a *Admin) Cluster() *Cluster { return a.c }

// Close ends the admin. Calls in progress get no callback.
func (a *Admin) Close() {
	for _, call := range a.calls {
		a.h.StopTimer(&call.timer)
	}
	a.calls = nil
	a.c.Close()
}

// adminCall is one call with all its attempts.
type adminCall struct {
	a        *Admin
	build    func() kmsg.Request
	node     func() (id int32, ok bool)     // nil: any broker, or Cluster.responsible
	toAny    kmsg.Request                   // of the last attempt, if it went to any broker
	code     func(resp kmsg.Response) int16 // the error code of a response; nil: adminResult
	done     func(r AdminReply)
	final    int16 // a retriable code that this call does not retry; 0: it retries all, anyCode: it retries none
	deadline clock.Instant
	reply    AdminReply
	unknown  bool // some attempt may have had an effect
	timer    engine.Timer
}

// anyCode as adminCall.final means: no code is retried.
const anyCode = -100

func (a *Admin) start(call *adminCall) {
	call.a = a
	if call.code == nil {
		call.code = adminResult
	}
	call.deadline = a.h.Now().Add(a.cfg.APITimeout)
	call.timer.Class, call.timer.Fire = timers.AdminRetry, call.attempt
	a.calls = append(a.calls, call)
	a.c.later(call.attempt)
}

func (call *adminCall) attempt() {
	a := call.a
	if call.node == nil {
		call.sendUnbound()
		return
	}
	id, ok := call.node()
	if !ok {
		a.c.meta.request()
		call.retry(ErrUnknownTopic, codeLeaderNotAvailable)
		return
	}
	call.reply.Attempts++
	a.c.Do(id, call.build(), call.onReply)
}

func (call *adminCall) onReply(r *Reply) {
	call.reply.Resp = r.Resp
	if r.Err != nil {
		call.unknown = call.unknown || r.Sent
		if r.Err == ErrNoVersion {
			call.end(history.Fail, r.Err, codeUnsupportedVersion)
			return
		}
		if failedLogin(r.Err) {
			call.end(history.Fail, r.Err, codeOf(r.Err))
			return
		}
		call.retry(r.Err, codeOf(r.Err))
		return
	}
	code := call.code(r.Resp)
	switch {
	case code == codeNone:
		call.end(history.OK, nil, codeNone)
	case call.misdirected(code):
		call.unknown = call.unknown || code == codeNotController // it may have lost that role during the change
		call.a.c.controller = -1
		call.a.c.meta.request()
		call.retry(kafkaError(code), code)
	case call.final != 0 && code == call.final, call.final == anyCode:
		call.end(history.Fail, kafkaError(code), code)
	case retriable(code) || code == codeUnknownServerError:
		// The active controller may have changed, or timed out while it was making the change.
		call.unknown = true
		if staleMetadata(code) {
			call.a.c.meta.request()
		}
		call.retry(kafkaError(code), code)
	default:
		call.end(history.Fail, kafkaError(code), code)
	}
}

// retry repeats the call after the retry back-off, unless its time limit has passed.
func (call *adminCall) retry(err error, code int16) {
	a := call.a
	at := a.h.Now().Add(backoff(a.cfg.RetryBackoff, a.cfg.RetryBackoffMax, call.reply.Attempts, a.rng))
	if code == codeUnknownServerError || !at.Before(call.deadline) {
		call.end(history.Fail, err, code)
		return
	}
	a.h.SetTimer(&call.timer, at)
}

func (call *adminCall) end(outcome history.Outcome, err error, code int16) {
	a := call.a
	for i, c := range a.calls {
		if c == call {
			a.calls = append(a.calls[:i], a.calls[i+1:]...)
			break
		}
	}
	if outcome == history.Fail && call.unknown {
		outcome = history.Info
	}
	r := call.reply
	r.Outcome, r.Err, r.Code = outcome, err, code
	call.done(r)
}
