package ask

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/internal/kafka/xkerr"
)

// ErrEmpty reports a response without the entry that was requested.
var ErrEmpty = errors.New("the response lacks the requested entry")

// Final reports whether a retry cannot change the result of an attempt.
func Final(err error) bool {
	k, refused := errors.AsType[*kerr.Error](err)
	return err == nil || errors.Is(err, client.ErrNoVersion) || refused && !client.Retriable(k.Code) && k != kerr.NonEmptyGroup
}

// Attempts follows the attempts of one request. The zero value is ready to use.
type Attempts struct{ unknown int }

// mostUnknown is the number of attempts with UNKNOWN_SERVER_ERROR after which that error is final.
const mostUnknown = 4

// Final is the function Final for the next result. Kafka's clients do not retry UNKNOWN_SERVER_ERROR, but other brokers also return
// it for a passing failure. So one such response says nothing about a feature.
func (a *Attempts) Final(err error) bool {
	if errors.Is(err, kerr.UnknownServerError) {
		a.unknown++
		return a.unknown >= mostUnknown
	}
	return Final(err)
}

// Refusal returns the error of a code, with the broker's own words if there are some.
func Refusal(code int16, message *string) error {
	if code == 0 {
		return nil
	}
	k := xkerr.TypedErrorForCode(code)
	if message != nil && *message != "" {
		return brokerError{k, fmt.Sprintf("%s (%s)", k.Message, *message)}
	}
	return brokerError{k, k.Message}
}

type brokerError struct {
	kind *kerr.Error
	text string
}

func (e brokerError) Error() string { return e.text }
func (e brokerError) Unwrap() error { return e.kind }
