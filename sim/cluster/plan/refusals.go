package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
)

// The errors that several classes of requests have.
const (
	ofLeaders       = "NOT_LEADER_OR_FOLLOWER KAFKA_STORAGE_ERROR"
	ofReplicas      = ofLeaders + " UNKNOWN_LEADER_EPOCH"
	ofCoordinators  = "COORDINATOR_LOAD_IN_PROGRESS COORDINATOR_NOT_AVAILABLE NOT_COORDINATOR"
	ofTransactions  = ofCoordinators + " CONCURRENT_TRANSACTIONS"
	ofShareSessions = "NOT_LEADER_OR_FOLLOWER INVALID_SHARE_SESSION_EPOCH"
	// Kafka's nodes retry their own requests after UNKNOWN_SERVER_ERROR, which is the result of any unexpected exception.
	ofQuorum      = "UNKNOWN_SERVER_ERROR"
	ofControllers = "NOT_CONTROLLER REQUEST_TIMED_OUT UNKNOWN_SERVER_ERROR"
	ofForwarding  = "REQUEST_TIMED_OUT"
)

// FollowersOnly is the error of a refuse fault that only followers get. They query the offsets of the leader's log and
// fetch again (AbstractFetcherThread.fetchOffsetAndTruncate). A consumer would reset its position.
const FollowersOnly = "OFFSET_OUT_OF_RANGE"

// UnknownTopicID is an error that all partitions of a topic get together (KafkaApis.handleFetchRequest).
const UnknownTopicID = "UNKNOWN_TOPIC_ID"

// ErrorKind is a class of errors that mean the same to a client.
type ErrorKind int

// The kinds of errors.
const (
	// Retriable errors make the sender try again.
	Retriable ErrorKind = iota
	// AfterEffect errors are retriable, too. The broker has written the request to its log, and cannot confirm its replication.
	AfterEffect
	// Unknown is the error of a broker whose metadata is behind. Some libraries take it for a deleted topic.
	Unknown
	// Denied errors come while a permission is missing. Libraries pass them on to the application.
	Denied
	// Unexpected errors come from an exception in the broker, or from corrupt bytes. Many libraries pass them on.
	Unexpected
	// ErrorKinds is the number of kinds.
	ErrorKinds
)

// The errors of the other kinds that several classes have.
const (
	unconfirmed   = "COORDINATOR_NOT_AVAILABLE NOT_COORDINATOR" // CoordinatorOperationExceptionHelper, TransactionStateManager
	unknownTopic  = "UNKNOWN_TOPIC_OR_PARTITION"
	deniedTopic   = "TOPIC_AUTHORIZATION_FAILED"
	deniedGroup   = "GROUP_AUTHORIZATION_FAILED"
	deniedTxn     = "TRANSACTIONAL_ID_AUTHORIZATION_FAILED"
	exception     = "UNKNOWN_SERVER_ERROR"
	afterAppend   = "NOT_ENOUGH_REPLICAS_AFTER_APPEND REQUEST_TIMED_OUT"
	fetchSessions = "FETCH_SESSION_ID_NOT_FOUND INVALID_FETCH_SESSION_EPOCH"
)

// refusals has the errors that Kafka may return for a correct request of each class, by kind. Their causes pass, and leave no state
// that a client could see. Errors that claim such a state, as UNKNOWN_MEMBER_ID and PRODUCER_FENCED do, are not here: other faults
// make that state. The order of the retriable errors is a part of stored plans. One that is also of the kind Unknown or Unexpected
// is retriable only for the nodes and the simulated clients.
var refusals = map[string][ErrorKinds]string{
	"produce": {ofLeaders + " NOT_ENOUGH_REPLICAS " + afterAppend, afterAppend + " NOT_LEADER_OR_FOLLOWER", unknownTopic, deniedTopic, exception + " CORRUPT_MESSAGE"},
	"fetch":   {ofReplicas + " UNKNOWN_TOPIC_ID " + fetchSessions + " " + FollowersOnly, "", unknownTopic + " " + UnknownTopicID, deniedTopic, exception + " CORRUPT_MESSAGE"},

	"list-offsets":            {ofReplicas + " UNKNOWN_TOPIC_OR_PARTITION OFFSET_NOT_AVAILABLE", "", "", deniedTopic, exception},
	"offset-for-leader-epoch": {ofReplicas + " UNKNOWN_TOPIC_OR_PARTITION", "", "", deniedTopic, exception},
	"metadata":                {"LEADER_NOT_AVAILABLE", "", unknownTopic, deniedTopic, exception},
	"find-coordinator":        {"COORDINATOR_NOT_AVAILABLE", "", "", "", exception},

	"join-group":               {ofCoordinators, "", "", deniedGroup, exception},
	"sync-group":               {ofCoordinators, "", "", deniedGroup, exception + " COORDINATOR_LOAD_IN_PROGRESS"}, // only since Kafka 4, and Java's poll throws it
	"leave-group":              {ofCoordinators, unconfirmed, "", deniedGroup, exception},
	"group-heartbeat":          {unconfirmed, "", "", deniedGroup, exception}, // a coordinator that loads its log confirms heartbeats
	"consumer-group-heartbeat": {ofCoordinators, unconfirmed, "", deniedGroup, exception},
	"offset-commit":            {ofCoordinators, unconfirmed, unknownTopic, deniedTopic + " " + deniedGroup, exception + " REQUEST_TIMED_OUT"}, // only Kafka 3 passes on a timeout
	"offset-fetch":             {ofCoordinators, "", "", deniedGroup, exception},

	"init-producer-id":   {ofCoordinators, "", "", "", exception},
	"add-to-txn":         {ofTransactions, "", unknownTopic, deniedTopic, exception},
	"add-offsets-to-txn": {ofTransactions, unconfirmed, "", deniedGroup, exception},
	"txn-offsets":        {ofTransactions, unconfirmed, unknownTopic, deniedGroup, exception + " CONCURRENT_TRANSACTIONS"}, // franz-go aborts the transaction
	"end-txn":            {ofTransactions, unconfirmed, "", deniedTxn, exception},

	"share-fetch":           {ofShareSessions, "", unknownTopic, deniedTopic, exception},
	"share-acknowledge":     {ofShareSessions, "", unknownTopic, deniedTopic, exception},
	"share-group-heartbeat": {ofCoordinators, unconfirmed, "", deniedGroup, exception},

	// The requests of administrators and nodes get only retriable errors. ApiVersions and DescribeLogDirs have none.
	"markers":                {ofLeaders + " UNKNOWN_TOPIC_OR_PARTITION NOT_ENOUGH_REPLICAS REQUEST_TIMED_OUT"},
	"delete-records":         {ofLeaders},
	"alter-replica-log-dirs": {"KAFKA_STORAGE_ERROR REPLICA_NOT_AVAILABLE"},

	"offset-delete": {ofCoordinators}, "delete-groups": {ofCoordinators}, "share-group-describe": {ofCoordinators},
	"describe-share-offsets": {ofCoordinators}, "alter-share-offsets": {ofCoordinators}, "delete-share-offsets": {ofCoordinators},
	"initialize-share-state": {ofCoordinators}, "read-share-state": {ofCoordinators}, "write-share-state": {ofCoordinators},
	"delete-share-state": {ofCoordinators}, "read-share-summary": {ofCoordinators},

	"alter-partition": {ofControllers}, "registration": {ofControllers}, "heartbeat": {ofControllers}, "allocate-producer-ids": {ofControllers},
	"controller-registration": {ofControllers}, "assign-replicas-to-dirs": {ofControllers},

	QuorumFetchClass: {ofQuorum}, "vote": {ofQuorum}, "begin-quorum-epoch": {ofQuorum}, "end-quorum-epoch": {ofQuorum}, "fetch-snapshot": {ofQuorum},

	"create-topics": {ofForwarding}, "delete-topics": {ofForwarding}, "create-partitions": {ofForwarding}, "elect-leaders": {ofForwarding},
	"alter-configs": {ofForwarding}, "reassign": {ofForwarding}, "update-features": {ofForwarding}, "describe-quorum": {ofForwarding},
	"create-acls": {ofForwarding}, "delete-acls": {ofForwarding}, "alter-quotas": {ofForwarding}, "alter-credentials": {ofForwarding},
	"add-voter": {ofForwarding}, "remove-voter": {ofForwarding}, "update-voter": {ofForwarding},
}

// RetriableErrors returns the errors that a refuse fault at a node can name for a class of requests.
func RetriableErrors(class string) []string { return strings.Fields(refusals[class][Retriable]) }

// RefusedClasses returns the classes of requests that a refuse fault can name. For this fault the class "fetch" does
// not contain the requests for the metadata log.
func RefusedClasses() []HoldClass {
	all := append(slices.Clone(HoldClasses), HoldClass{Name: QuorumFetchClass, Key: 1, From: FromBrokers})
	return slices.DeleteFunc(all, func(c HoldClass) bool { return refusals[c.Name][Retriable] == "" })
}

// CheckRefusal returns an error if a refuse fault cannot have this class and error.
func CheckRefusal(class, errorName string) error {
	if refusals[class][Retriable] == "" {
		names := xslices.Map(RefusedClasses(), func(c HoldClass) string { return c.Name })
		return fmt.Errorf("requests of class %s cannot be refused; possible are %s", class, strings.Join(names, ", "))
	}
	if list := RetriableErrors(class); errorName != faults.AnyError && !slices.Contains(list, errorName) {
		return fmt.Errorf("%s is not a retriable error of %s; possible are %s, and %s for all of them", errorName, class, strings.Join(list, ", "), faults.AnyError)
	}
	return nil
}

func (p *Plan) validateRefusals() error {
	for _, f := range p.Faults {
		if f.Action != faults.Refuse || RefusesCalls(f) {
			continue
		}
		err := CheckRefusal(f.Class, f.Error)
		if f.RefusesClient() {
			_, err = RefusalOf(f)
		}
		if err != nil {
			return fmt.Errorf("fault %q: %w", f.When()+" "+f.String(), err)
		}
	}
	return nil
}

// MayRefuseFollowers reports whether a refusal with "from" can name brokers. They then lag in one topic, and in no other.
func MayRefuseFollowers(f faults.Fault) bool {
	r, err := RefusalOf(f)
	return err == nil && f.Class == "fetch" && f.Topic != "" && r.Kind == Retriable
}
