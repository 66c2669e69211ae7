package view

// RequestWaits: a broker sent a heartbeat, and this is its oldest request without a response. Fetch, JoinGroup and
// SyncGroup requests do not count.
type RequestWaits struct {
	API   string // "": there is none any more
	Since int64  // when it arrived, as a clock.Instant
}

// FactName implements engine.Fact.
func (RequestWaits) FactName() string { return "request-waits" }
