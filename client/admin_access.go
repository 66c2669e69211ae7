package client

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ChangeAccess sends a request of CreateACLs, DeleteACLs, AlterUserSCRAMCredentials or AlterClientQuotas. The call fails
// with the first error in the response. build is called for each attempt.
func (a *Admin) ChangeAccess(build func() kmsg.Request, done func(AdminReply)) {
	a.start(&adminCall{build: build, code: accessResult, done: done})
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
