package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// handleDisabled answers UNSUPPORTED_VERSION.
func handleDisabled(r *request) {
	code := kerr.UnsupportedVersion.Code
	resp := r.body.ResponseKind()
	switch resp := resp.(type) {
	case *kmsg.ShareFetchResponse:
		resp.ErrorCode = code
	case *kmsg.ShareAcknowledgeResponse:
		resp.ErrorCode = code
	}
	r.reply(resp)
}
