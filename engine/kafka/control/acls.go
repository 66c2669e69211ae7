package control

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
)

// onCreateACLs adds access control entries (AclApis.handleCreateAcls, AclControlManager.createAcls). An
// entry that exists is not added again, and that is no error.
func (c *controller) onCreateACLs(to quorum.Responder, req *kmsg.CreateACLsRequest) {
	resp := req.ResponseKind().(*kmsg.CreateACLsResponse)
	d := c.decide()
	known := map[image.AccessControlEntry]bool{} // without ids
	for _, e := range c.workingImage.ACLs() {
		known[withoutID(e)] = true
	}
	for i := range req.Creations {
		out := kmsg.NewCreateACLsResponseResult()
		out.ErrorMessage = new(string)
		entry := newEntry(&req.Creations[i])
		switch bad := c.checkEntry(&req.Creations[i]); {
		case bad != nil:
			out.ErrorCode, out.ErrorMessage = bad.code, &bad.why
		case !known[*entry]:
			known[*entry] = true
			entry.ID = c.h.Stream("acl-ids").UUID()
			if len(d.records) == maxRecords {
				c.respond(to, req, Refusal(req, kerr.PolicyViolation.Code))
				return
			}
			d.add(entry)
		}
		resp.Results = append(resp.Results, out)
	}
	c.commitAndRespond(d, to, req, resp, false)
}

func withoutID(e *image.AccessControlEntry) image.AccessControlEntry {
	entry := *e
	entry.ID = image.UUID{}
	return entry
}

// newEntry returns the entry of a request, without an id. Versions before pattern types have literal names.
func newEntry(in *kmsg.CreateACLsRequestCreation) *image.AccessControlEntry {
	return &image.AccessControlEntry{
		ResourceType: int8(in.ResourceType), ResourceName: in.ResourceName, PatternType: int8(in.ResourcePatternType),
		Principal: in.Principal, Host: in.Host, Operation: int8(in.Operation), PermissionType: int8(in.PermissionType),
	}
}

// twoPhaseCommit is the last operation that Kafka has (KIP-939).
const twoPhaseCommit kmsg.ACLOperation = 15

// checkFilter rejects codes that Kafka does not have (AclControlManager.validateFilter).
func checkFilter(f *kmsg.DeleteACLsRequestFilter) *apiError {
	switch {
	case f.ResourceType <= 0 || f.ResourceType > kmsg.ACLResourceTypeUser, f.ResourcePatternType <= 0 || f.ResourcePatternType > kmsg.ACLResourcePatternTypePrefixed:
		return apiErrorf(kerr.InvalidRequest, "Unknown patternFilter.")
	case f.Operation <= 0 || f.Operation > twoPhaseCommit, f.PermissionType <= 0 || f.PermissionType > kmsg.ACLPermissionTypeAllow:
		return apiErrorf(kerr.InvalidRequest, "Unknown entryFilter.")
	}
	return nil
}

// subnetsVersion is the first metadata.version in which the host of an entry may be a subnet (4.4-IV1).
const subnetsVersion = 32

// checkEntry checks a new entry as AclApis and AclControlManager.validateNewAcl do, in their order.
func (c *controller) checkEntry(in *kmsg.CreateACLsRequestCreation) *apiError {
	switch {
	case in.ResourceType == kmsg.ACLResourceTypeCluster && in.ResourceName != acl.Cluster:
		return apiErrorf(kerr.InvalidRequest, "The only valid name for the CLUSTER resource is %s", acl.Cluster)
	case in.ResourceName == "":
		return apiErrorf(kerr.InvalidRequest, "Invalid empty resource name")
	case in.ResourceType <= kmsg.ACLResourceTypeAny || in.ResourceType > kmsg.ACLResourceTypeUser:
		return apiErrorf(kerr.InvalidRequest, "Invalid resourceType %s", in.ResourceType)
	case in.ResourcePatternType != kmsg.ACLResourcePatternTypeLiteral && in.ResourcePatternType != kmsg.ACLResourcePatternTypePrefixed:
		return apiErrorf(kerr.InvalidRequest, "Invalid patternType %s", in.ResourcePatternType)
	case in.Operation <= kmsg.ACLOperationAny || in.Operation > twoPhaseCommit:
		return apiErrorf(kerr.InvalidRequest, "Invalid operation %s", in.Operation)
	case in.PermissionType != kmsg.ACLPermissionTypeDeny && in.PermissionType != kmsg.ACLPermissionTypeAllow:
		return apiErrorf(kerr.InvalidRequest, "Invalid permissionType %s", in.PermissionType)
	case !strings.Contains(in.Principal, ":"):
		return apiErrorf(kerr.InvalidRequest, "Could not parse principal from `%s` (no colon is present separating the principal type from the principal name)", in.Principal)
	case in.Host == "":
		return apiErrorf(kerr.InvalidRequest, "Host pattern cannot be null or empty")
	case !strings.Contains(in.Host, "/"):
	case c.workingImage.Feature(metadataVersion) < subnetsVersion:
		return apiErrorf(kerr.UnsupportedVersion, "CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.")
	case !acl.IsSubnet(in.Host):
		return apiErrorf(kerr.InvalidRequest, "Invalid CIDR notation '%s': Could not parse [%[1]s]", in.Host)
	}
	return nil
}

// onDeleteACLs removes the entries that filters select (AclControlManager.deleteAcls).
func (c *controller) onDeleteACLs(to quorum.Responder, req *kmsg.DeleteACLsRequest) {
	resp := req.ResponseKind().(*kmsg.DeleteACLsResponse)
	d := c.decide()
	removed := map[image.UUID]bool{} // an entry that two filters select is in both results
	for i := range req.Filters {
		f, out := &req.Filters[i], kmsg.NewDeleteACLsResponseResult()
		filter := acl.Filter{ResourceType: f.ResourceType, ResourceName: f.ResourceName, PatternType: f.ResourcePatternType,
			Principal: f.Principal, Host: f.Host, Operation: f.Operation, PermissionType: f.PermissionType}
		out.MatchingACLs = []kmsg.DeleteACLsResponseResultMatchingACL{}
		if bad := checkFilter(f); bad != nil {
			out.ErrorCode, out.ErrorMessage = bad.code, &bad.why
			resp.Results = append(resp.Results, out)
			continue
		}
		for _, e := range c.workingImage.ACLs() {
			if !filter.Matches(e) {
				continue
			}
			if !removed[e.ID] {
				if len(d.records) == maxRecords {
					refused := Refusal(req, kerr.InvalidRequest.Code).(*kmsg.DeleteACLsResponse)
					why := fmt.Sprintf("Cannot remove more than %d acls in a single delete operation.", maxRecords)
					for i := range refused.Results {
						refused.Results[i].ErrorMessage = &why
					}
					c.respond(to, req, refused)
					return
				}
				removed[e.ID] = true
				d.add(&image.RemoveAccessControlEntry{ID: e.ID})
			}
			out.MatchingACLs = append(out.MatchingACLs, matchingACL(e))
		}
		resp.Results = append(resp.Results, out)
	}
	c.commitAndRespond(d, to, req, resp, false)
}

func matchingACL(e *image.AccessControlEntry) kmsg.DeleteACLsResponseResultMatchingACL {
	m := kmsg.NewDeleteACLsResponseResultMatchingACL()
	m.ResourceType, m.ResourceName, m.ResourcePatternType = kmsg.ACLResourceType(e.ResourceType), e.ResourceName, kmsg.ACLResourcePatternType(e.PatternType)
	m.Principal, m.Host = e.Principal, e.Host
	m.Operation, m.PermissionType = kmsg.ACLOperation(e.Operation), kmsg.ACLPermissionType(e.PermissionType)
	return m
}
