package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control"
)

const noAuthorizer = "No Authorizer is configured."

// handleDescribeACLs answers from the metadata of this node (AclApis).
func handleDescribeACLs(r *request) {
	req := r.body.(*kmsg.DescribeACLsRequest)
	switch {
	case !aclsKnown(req):
		r.closeConnection("DescribeAcls with unknown elements")
	case r.b.authorizer == nil:
		resp := req.ResponseKind().(*kmsg.DescribeACLsResponse)
		resp.ErrorCode, resp.ErrorMessage = kerr.SecurityDisabled.Code, kmsg.StringPtr("No Authorizer is configured on the broker")
		resp.Resources = []kmsg.DescribeACLsResponseResource{}
		r.reply(resp)
	default:
		r.reply(describeACLs(r, req))
	}
}

// handleACLs passes changes of access control lists to the active controller. Without an authorizer each
// change fails.
func handleACLs(r *request) {
	switch {
	case !aclsKnown(r.body):
		r.closeConnection("unknown elements of an access control list")
	case r.b.authorizer == nil:
		r.Respond(aclsDisabled(r.body))
	case r.conn.listener == controllerListener:
		handleControl(r)
	default:
		forward(r)
	}
}

func aclsKnown(req kmsg.Request) bool {
	switch req := req.(type) {
	case *kmsg.DescribeACLsRequest:
		return aclKnown(req.ResourceType, req.ResourcePatternType, req.Operation, req.PermissionType)
	case *kmsg.CreateACLsRequest:
		return !slices.ContainsFunc(req.Creations, func(c kmsg.CreateACLsRequestCreation) bool {
			return !aclKnown(c.ResourceType, c.ResourcePatternType, c.Operation, c.PermissionType)
		})
	case *kmsg.DeleteACLsRequest:
		return !slices.ContainsFunc(req.Filters, func(f kmsg.DeleteACLsRequestFilter) bool {
			return !aclKnown(f.ResourceType, f.ResourcePatternType, f.Operation, f.PermissionType)
		})
	}
	return true
}

func aclsDisabled(req kmsg.Request) kmsg.Response {
	resp := control.Refusal(req, kerr.SecurityDisabled.Code)
	switch resp := resp.(type) {
	case *kmsg.CreateACLsResponse:
		for i := range resp.Results {
			resp.Results[i].ErrorMessage = kmsg.StringPtr(noAuthorizer)
		}
	case *kmsg.DeleteACLsResponse:
		for i := range resp.Results {
			resp.Results[i].ErrorMessage = kmsg.StringPtr(noAuthorizer)
		}
	}
	return resp
}

// aclKnown reports whether no element is UNKNOWN. Kafka fails to parse a request with such
// an element and closes the connection (CreateAclsRequest.validate).
func aclKnown(resource kmsg.ACLResourceType, pattern kmsg.ACLResourcePatternType, op kmsg.ACLOperation, permission kmsg.ACLPermissionType) bool {
	return resource != 0 && pattern != 0 && op != 0 && permission != 0
}
