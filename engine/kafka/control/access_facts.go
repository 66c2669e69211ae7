package control

import (
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

// emitAccess emits the fact of a committed record that changes ACLs, credentials or quotas of clients.
func (a *applier) emitAccess(rec image.Record, offset int64) {
	switch m := rec.(type) {
	case *image.AccessControlEntry:
		a.n.h.Emit(view.ACLAdded{Offset: offset, ID: m.ID, Principal: m.Principal, Host: m.Host, Name: m.ResourceName,
			Resource: m.ResourceType, PatternType: m.PatternType, Operation: m.Operation, Permission: m.PermissionType})
	case *image.RemoveAccessControlEntry:
		a.n.h.Emit(view.ACLRemoved{Offset: offset, ID: m.ID})
	case *image.UserCredential:
		a.n.h.Emit(view.CredentialSet{Offset: offset, User: m.Name, Mechanism: m.Mechanism, Salt: string(m.Salt), StoredKey: string(m.StoredKey)})
	case *image.RemoveUserCredential:
		a.n.h.Emit(view.CredentialSet{Offset: offset, User: m.Name, Mechanism: m.Mechanism, Removed: true})
	case *image.DelegationToken:
		a.n.h.Emit(view.TokenSet{Offset: offset, ID: m.TokenID, Owner: m.Owner})
	case *image.RemoveDelegationToken:
		a.n.h.Emit(view.TokenSet{Offset: offset, ID: m.TokenID, Removed: true})
	case *image.ClientQuota:
		f := view.QuotaSet{Offset: offset, Quota: m.Quota, Value: m.Value, Removed: m.Remove}
		for _, e := range m.Entity {
			name := view.QuotaName{Default: e.Name == nil}
			if e.Name != nil {
				name.Name = *e.Name
			}
			switch e.Type {
			case quotaUser:
				f.User = name
			case quotaClient:
				f.ClientID = name
			default:
				return
			}
		}
		a.n.h.Emit(f)
	}
}
