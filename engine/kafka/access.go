package kafka

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/acl"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/sasl"
	"trial/internal/kafka/wire"
)

// The configs of the authorizer. Kafka's own configs do not include the last two: they belong to the
// class, which reads them from the same file.
const (
	authorizerClass = "authorizer.class.name"
	superUsers      = "super.users"
	allowEveryone   = "allow.everyone.if.no.acl.found"

	standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
)

// guard checks the permission for a request before its handler gets it. It may remove parts of the
// request that the client may not use, and add their errors to the response with whenAnswered. It
// returns false if it has answered the request itself.
type guard func(r *request) bool

// OfAuthorizer reports whether a config belongs to the class of the authorizer. Kafka's own configs do not include
// these.
func OfAuthorizer(name string) bool { return name == superUsers || name == allowEveryone }

// checkAuthorizer checks the configs of the authorizer.
func checkAuthorizer(settings map[string]string) error {
	if class := strings.TrimSpace(settings[authorizerClass]); class != "" && class != standardAuthorizer {
		return fmt.Errorf("%s = %s: this broker has only %s", authorizerClass, class, standardAuthorizer)
	}
	if _, bad := acl.SuperUsers(settings[superUsers]); bad != "" {
		return fmt.Errorf("%s has %q: write principals separated by semicolons, as in User:admin;User:broker", superUsers, bad)
	}
	return nil
}

// checkNodePrincipals checks that the cluster of a controller can start. Before a controller has loaded the metadata, it
// has no SCRAM credentials (KAFKA-15513) and accepts super users only, so several voters need one to elect a leader. A broker
// may get its permissions from entries, or from allow.everyone.if.no.acl.found. The principal of a certificate is not known here.
func (c *Config) checkNodePrincipals() error {
	if !c.isVoter() {
		return nil
	}
	l, login := &c.listenerList()[controllerListener], c.ControllerLogin
	if len(c.Voters) > 1 && (login.Mechanism == sasl.ScramSHA256 || login.Mechanism == sasl.ScramSHA512) {
		return fmt.Errorf("sasl.mechanism.controller.protocol = %s: controllers have no SCRAM credentials before they have elected a leader; use PLAIN, OAUTHBEARER or certificates", login.Mechanism)
	}
	if strings.TrimSpace(c.Settings[authorizerClass]) != standardAuthorizer || isTrue(c.Settings[allowEveryone]) && len(c.Voters) == 1 {
		return nil
	}
	if l.Security.IsNode(login.Mechanism, login.User) {
		return nil
	}
	principal := acl.Anonymous
	if login.Mechanism != "" {
		principal = "User:" + login.User
	} else if l.Encrypted {
		return nil
	}
	if super, _ := acl.SuperUsers(c.Settings[superUsers]); !slices.Contains(super, principal) { // checkAuthorizer reports errors
		return fmt.Errorf("%s must contain %s: nodes have this principal at the listener %s of other nodes, and %s lets only super users start a cluster", superUsers, principal, l.Name, authorizerClass)
	}
	return nil
}

// updateAuthorizer makes the authorizer for the entries of an image.
func (b *Broker) updateAuthorizer(im *image.Image) {
	if strings.TrimSpace(b.static[authorizerClass]) != standardAuthorizer {
		return
	}
	super, _ := acl.SuperUsers(b.static[superUsers]) // Config.Validate has checked them
	// Before the first image only super users have access, as in Kafka before it has loaded the entries.
	b.authorizer = acl.New(im.ACLs(), super, im.Offset() > 0 && isTrue(b.static[allowEveryone]))
}

// permitted reports whether the client may use an operation on a resource. It is for filters of lists, and for
// permissions that have an alternative.
func (r *request) permitted(op kmsg.ACLOperation, typ kmsg.ACLResourceType, name string) bool {
	return !r.b.cfg.Denials.Deny(r.subject, op, typ, name) && (r.b.authorizer == nil || r.b.authorizer.Allows(r.subject, op, typ, name))
}

// guarded reports whether the client may lack a permission.
func (r *request) guarded() bool { return r.b.authorizer != nil || r.b.cfg.Denials.Concern(r.subject) }

// authorizer returns that of the broker, or one that allows all.
func (r *request) authorizer() *acl.Authorizer {
	if r.b.authorizer == nil {
		return acl.New(nil, nil, true)
	}
	return r.b.authorizer
}

// accessHash changes with the metadata and with the denials.
func (b *Broker) accessHash() uint64 { return b.accessImage.Hash() + b.cfg.Denials.Changes() }

// allowed is like permitted, and logs a refusal, as Kafka's kafka.authorizer.logger does.
func (r *request) allowed(op kmsg.ACLOperation, typ kmsg.ACLResourceType, name string) bool {
	if r.permitted(op, typ, name) {
		return true
	}
	r.b.h.Logf(engine.Info, "Principal = %q is Denied operation = %s from host = %s on resource = %s %.300q for request = %s",
		r.subject.Principal, op, r.subject.Host, typ, name, kmsg.NameForKey(r.hdr.Key))
	return false
}

// seesTopic reports whether a topic may appear in a listing. It logs no denial.
func (r *request) seesTopic(topic string) bool {
	return r.permitted(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTopic, topic)
}

func (r *request) permittedCluster(op kmsg.ACLOperation) bool {
	return r.permitted(op, kmsg.ACLResourceTypeCluster, acl.Cluster)
}

func (r *request) allowedTopic(op kmsg.ACLOperation, topic string) bool {
	return r.allowed(op, kmsg.ACLResourceTypeTopic, topic)
}

func (r *request) allowedGroup(op kmsg.ACLOperation, group string) bool {
	return r.allowed(op, kmsg.ACLResourceTypeGroup, group)
}

func (r *request) allowedTransaction(op kmsg.ACLOperation, id string) bool {
	return r.allowed(op, kmsg.ACLResourceTypeTransactionalId, id)
}

func (r *request) allowedCluster(op kmsg.ACLOperation) bool {
	r.deniedCluster = !r.allowed(op, kmsg.ACLResourceTypeCluster, acl.Cluster)
	return !r.deniedCluster
}

// authorizedOperations returns the operations that the client may use on a resource, as responses
// show them (KIP-430).
func (r *request) authorizedOperations(typ kmsg.ACLResourceType, name string) int32 {
	return r.authorizer().AllowedOperations(r.subject, typ, name)
}

// refuse answers the whole request with one error. A produce request without a response closes the
// connection instead.
func (r *request) refuse(err *kerr.Error) bool {
	if p, ok := r.body.(*kmsg.ProduceRequest); ok && p.Acks == 0 {
		r.closeConnection("produce with acks=0 failed: " + err.Error())
		return false
	}
	r.Respond(errorResponse(r.body, err.Code))
	return false
}

// whenAnswered calls f with the response before it is sent. The latest f is called first.
func (r *request) whenAnswered(f func(kmsg.Response)) {
	if earlier := r.amend; earlier != nil {
		r.amend = func(resp kmsg.Response) {
			f(resp)
			earlier(resp)
		}
		return
	}
	r.amend = f
}

// needsCluster is the guard of an API that needs one permission for the cluster
// (AuthHelper.authorizeClusterOperation).
func needsCluster(op kmsg.ACLOperation) guard {
	return func(r *request) bool {
		if r.allowedCluster(op) {
			return true
		}
		r.Respond(clusterRefusal(r.body, fmt.Sprintf("Request %s needs %s permission.", kmsg.NameForKey(r.hdr.Key), op)))
		return false
	}
}

// free is the guard of an API that needs no permission.
func free(*request) bool { return true }

// denied removes the elements for which allowed is false from a list, and returns them.
func denied[T any](list *[]T, allowed func(*T) bool) (out []T) {
	kept := (*list)[:0:0]
	for i := range *list {
		if e := &(*list)[i]; allowed(e) {
			kept = append(kept, *e)
		} else {
			out = append(out, *e)
		}
	}
	if len(out) > 0 {
		*list = kept
	}
	return out
}

// topicName returns the name of a topic that a request identifies by name or by id; empty if the id
// is unknown.
func (b *Broker) topicName(name string, id [16]byte, byID bool) string {
	if !byID {
		return name
	}
	if t := b.image.TopicByID(id); t != nil {
		return t.Name
	}
	return ""
}

func authorizationText(err *kerr.Error) *string {
	text := wire.ErrorText(err.Code)
	return &text
}

// splitPrincipal splits a principal such as User:alice.
func splitPrincipal(p string) (typ, name string) {
	typ, name, _ = strings.Cut(p, ":")
	return typ, name
}

// isTrue reads a boolean config that belongs to a class, as Java's Boolean.parseBoolean does.
func isTrue(value string) bool { return strings.EqualFold(strings.TrimSpace(value), "true") }
