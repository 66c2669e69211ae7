package view

// The facts of this file describe committed metadata records. Every node that applies a record from its log emits its fact.

// ACLAdded: the record at Offset added an access control entry. The numbers are those of Kafka's protocol.
type ACLAdded struct {
	Offset                                       int64
	ID                                           [16]byte
	Principal, Host, Name                        string
	Resource, PatternType, Operation, Permission int8
}

// ACLRemoved: the record at Offset removed an access control entry.
type ACLRemoved struct {
	Offset int64
	ID     [16]byte
}

// CredentialSet: the record at Offset set the SCRAM credential of a user, or removed it.
type CredentialSet struct {
	Offset          int64
	User            string
	Mechanism       int8 // 1: SCRAM-SHA-256, 2: SCRAM-SHA-512
	Salt, StoredKey string
	Removed         bool
}

// TokenSet: the record at Offset created or renewed a delegation token, or removed it.
type TokenSet struct {
	Offset    int64
	ID, Owner string
	Removed   bool
}

// QuotaSet: the record at Offset set a quota of a user, a client id, or both together, or removed it.
type QuotaSet struct {
	Offset         int64
	User, ClientID QuotaName
	Quota          string // as in producer_byte_rate
	Value          uint64 // the bits of a float64
	Removed        bool
}

// QuotaName is one part of the entity of a quota. The zero value means that the entity does not have this part.
type QuotaName struct {
	Name    string
	Default bool
}

func (ACLAdded) FactName() string      { return "acl-added" }
func (ACLRemoved) FactName() string    { return "acl-removed" }
func (CredentialSet) FactName() string { return "credential" }
func (QuotaSet) FactName() string      { return "quota" }
func (TokenSet) FactName() string      { return "token" }
