package control

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/setup"
)

// Limits for the number of iterations of a SCRAM credential (ScramMechanism,
// ScramControlManager).
const (
	minIterations = 4096
	maxIterations = 16384
)

// onAlterCredentials sets and removes SCRAM credentials (ScramControlManager).
func (c *controller) onAlterCredentials(to quorum.Responder, req *kmsg.AlterUserSCRAMCredentialsRequest) {
	resp := req.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
	d := c.decide()
	resp.Results = []kmsg.AlterUserSCRAMCredentialsResponseResult{}
	for _, change := range credentialChanges(req) {
		resp.Results = append(resp.Results, credentialResult(change.user, change.apply(d)))
	}
	c.commitAndRespond(d, to, req, resp, false)
}

// credentialChange is the change of one user's credentials. A request may contain only one for
// each user.
type credentialChange struct {
	user   string
	remove int8                                            // mechanism to remove, if set is nil
	set    *kmsg.AlterUserSCRAMCredentialsRequestUpsertion // nil: remove the credential
	more   bool
}

// credentialChanges returns the changes in the order in which the request first names each
// user.
func credentialChanges(req *kmsg.AlterUserSCRAMCredentialsRequest) (changes []*credentialChange) {
	byUser := map[string]*credentialChange{}
	add := func(c *credentialChange) {
		if first := byUser[c.user]; first != nil {
			first.more = true
			return
		}
		byUser[c.user] = c
		changes = append(changes, c)
	}
	for _, del := range req.Deletions {
		add(&credentialChange{user: del.Name, remove: del.Mechanism})
	}
	for i := range req.Upsertions {
		add(&credentialChange{user: req.Upsertions[i].Name, set: &req.Upsertions[i]})
	}
	return changes
}

func credentialResult(name string, bad *apiError) kmsg.AlterUserSCRAMCredentialsResponseResult {
	out := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
	if out.User = name; bad != nil {
		out.ErrorCode, out.ErrorMessage = bad.code, &bad.why
	}
	return out
}

func (c *credentialChange) apply(d *decision) *apiError {
	mechanism := c.remove
	if c.set != nil {
		mechanism = c.set.Mechanism
	}
	bad := checkCredential(c.user, mechanism)
	switch {
	case bad != nil:
		return bad
	case c.set == nil && d.image().Credential(c.user, mechanism) == nil:
		return apiErrorf(kerr.ResourceNotFound, "Attempt to delete a user credential that does not exist")
	case c.set != nil && c.set.Iterations < minIterations:
		return apiErrorf(kerr.UnacceptableCredential, "Too few iterations")
	case c.set != nil && c.set.Iterations > maxIterations:
		return apiErrorf(kerr.UnacceptableCredential, "Too many iterations")
	case c.more:
		return apiErrorf(kerr.DuplicateResource, "A user credential cannot be altered twice in the same request")
	case len(d.records) == maxRecords:
		return tooManyRecords()
	case c.set == nil:
		d.add(&image.RemoveUserCredential{Name: c.user, Mechanism: mechanism})
	default:
		d.add(setup.Credential(c.set))
	}
	return nil
}

func checkCredential(name string, mechanism int8) *apiError {
	if name == "" {
		return apiErrorf(kerr.UnacceptableCredential, "Username must not be empty")
	}
	if mechanism != 1 && mechanism != 2 {
		return apiErrorf(kerr.UnsupportedSaslMechanism, "Unknown SCRAM mechanism")
	}
	return nil
}
