package image

import "github.com/twmb/franz-go/pkg/kbin"

// DelegationToken (10): a delegation token was created or renewed. Times are in milliseconds since
// 1970, principals have the form User:alice.
type DelegationToken struct {
	Owner               string
	Requester           string
	Renewers            []string
	IssueTimestamp      int64
	MaxTimestamp        int64
	ExpirationTimestamp int64
	TokenID             string
}

// Expired reports whether the token has expired at a time.
func (m *DelegationToken) Expired(nowMs int64) bool {
	return min(m.MaxTimestamp, m.ExpirationTimestamp) < nowMs
}

// Principals returns the owner, the requester and the renewers.
func (m *DelegationToken) Principals() []string {
	return append([]string{m.Owner, m.Requester}, m.Renewers...)
}

// Key implements Record.
func (*DelegationToken) Key() int16     { return 10 }
func (*DelegationToken) version() int16 { return 0 }
func (m *DelegationToken) appendBody(d []byte) []byte {
	d = kbin.AppendCompactString(kbin.AppendCompactString(d, m.Owner), m.Requester)
	d = kbin.AppendCompactArrayLen(d, len(m.Renewers))
	for _, s := range m.Renewers {
		d = kbin.AppendCompactString(d, s)
	}
	for _, t := range [...]int64{m.IssueTimestamp, m.MaxTimestamp, m.ExpirationTimestamp} {
		d = kbin.AppendInt64(d, t)
	}
	return kbin.AppendUvarint(kbin.AppendCompactString(d, m.TokenID), 0)
}
func (m *DelegationToken) readBody(r *reader, _ int16) {
	m.Owner, m.Requester = r.str(), r.str()
	for n := r.count(1); n > 0 && !r.bad; n-- {
		m.Renewers = append(m.Renewers, r.str())
	}
	m.IssueTimestamp, m.MaxTimestamp, m.ExpirationTimestamp = r.Int64(), r.Int64(), r.Int64()
	m.TokenID = r.str()
	r.tags(nil)
}

// RemoveDelegationToken (26): a delegation token expired or was removed.
type RemoveDelegationToken struct{ TokenID string }

// Key implements Record.
func (*RemoveDelegationToken) Key() int16     { return 26 }
func (*RemoveDelegationToken) version() int16 { return 0 }
func (m *RemoveDelegationToken) appendBody(d []byte) []byte {
	return kbin.AppendUvarint(kbin.AppendCompactString(d, m.TokenID), 0)
}
func (m *RemoveDelegationToken) readBody(r *reader, _ int16) {
	m.TokenID = r.str()
	r.tags(nil)
}
