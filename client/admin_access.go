package client

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ChangeAccess sends a request of CreateACLs, DeleteACLs, AlterUserSCRAMCredentials or AlterClientQuotas. The call fails
// with the first error in the response.
func (a *Admin) ChangeAccess(req kmsg.Request, done func(AdminReply)) {
	a.start(&adminCall{build: func() kmsg.Request { return req }, code: accessResult, done: done})
}

func accessResult(resp kmsg.Response) (code int16) {
	switch resp := resp.(type) {
	case *kmsg.CreateACLsResponse:
		for i := range resp.Results {
			code = cmp.Or(code, resp.Results[i].ErrorCode)
		}
	case *kmsg.DeleteACLsResponse:
		for i := range resp.Results {
			code = cmp.Or(code, resp.Results[i].ErrorCode)
		}
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		for i := range resp.Results {
			code = cmp.Or(code, resp.Results[i].ErrorCode)
		}
	case *kmsg.AlterClientQuotasResponse:
		for i := range resp.Entries {
			code = cmp.Or(code, resp.Entries[i].ErrorCode)
		}
	default:
		return codeUnsupportedVersion
	}
	return code
}
