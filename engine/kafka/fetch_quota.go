package kafka

// throttled counts the response for a consumer (consumer_byte_rate). If a quota is exceeded, the response
// becomes empty, and its records do not count: the client fetches them again later
// (KafkaApis.handleFetchRequest).
func (f *delayedFetch) throttled(r *request) bool {
	bytes, now := f.responseSize(), f.b.h.Now().Ms()
	ms := r.useThreads()
	ms = max(ms, f.b.quotas.fetch.Use(r.quotaClient(), bytes, now))
	if ms <= 0 {
		return false
	}
	f.b.quotas.fetch.Return(r.quotaClient(), bytes, now)
	if f.resp.ErrorCode == 0 {
		f.sessionIsCurrent()
	}
	f.resp.ThrottleMillis = ms
	r.conn.mute(ms)
	for _, s := range f.slots {
		if s.res.Bytes > 0 { // the client has not received them, see begin
			s.res.Bytes, s.metadata = 0, 0
		}
	}
	return true
}

// responseSize returns the size of the response, and does not change the session
// (FetchContext.getResponseSize).
func (f *delayedFetch) responseSize() int {
	f.regions = f.regions[:0]
	if f.resp.ErrorCode == 0 && (f.session == nil || f.session.Epoch == f.epoch) {
		for _, s := range f.slots {
			if s.cached == nil || s.cached.HasChanged(s.sessionValues()) {
				f.fillPartition(f.nextPartition(&s.key), s)
			}
		}
	}
	f.resp.Brokers = nil
	size := 0
	for _, part := range f.enc.Encode(f.b.h, 0, &f.resp, f.regions) {
		if part.Buf == nil {
			size += part.Len
			continue
		}
		size += len(part.Buf.B)
		f.b.h.Release(part.Buf)
	}
	if f.resp.Version >= 12 {
		size-- // Kafka does not count the tags of the header
	}
	f.resp.Topics, f.regions = f.resp.Topics[:0], f.regions[:0]
	return size
}
