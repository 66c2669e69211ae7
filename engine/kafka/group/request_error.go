package group

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
)

// requestError is the error of a whole request. Kafka's clients show the message. If it is empty, they have their own
// for the code.
type requestError struct {
	code    int16
	message string
}

func newRequestError(e *kerr.Error, format string, args ...any) *requestError {
	return &requestError{e.Code, fmt.Sprintf(format, args...)}
}

func invalidRequest(why string) *requestError { return &requestError{kerr.InvalidRequest.Code, why} }

// errorFor returns an error without a message; nil for 0.
func errorFor(code int16) *requestError {
	if code == 0 {
		return nil
	}
	return &requestError{code: code}
}

// fields returns the error code and the error message of a response.
func (r *requestError) fields() (int16, *string) {
	if r.message == "" {
		return r.code, nil
	}
	return r.code, &r.message
}

// blank reports whether a field of a request is set and has only white space.
func blank(s *string) bool { return s != nil && strings.TrimSpace(*s) == "" }

// validateIDs checks the ids in a heartbeat. Those that are nil are not checked.
func validateIDs(member, group, instance, rack *string) *requestError {
	for i, id := range [...]*string{member, group, instance, rack} {
		if blank(id) {
			return invalidRequest([...]string{"MemberId", "GroupId", "InstanceId", "RackId"}[i] + " can't be empty.")
		}
	}
	return nil
}
