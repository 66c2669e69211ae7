package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control/quorum"
	"trial/internal/kafka/xkerr"
)

// handleApiVersions answers ApiVersions 0-5 with the APIs of this listener.
func handleApiVersions(r *request) {
	r.reply(r.b.apiVersions(r.conn.listener, r.body.(*kmsg.ApiVersionsRequest)))
}

func (b *Broker) apiVersions(l engine.ListenerID, req *kmsg.ApiVersionsRequest) *kmsg.ApiVersionsResponse {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.Version = req.Version
	if resp.ErrorCode = b.validateApiVersions(l, req); resp.ErrorCode != 0 {
		resp.ApiKeys = []kmsg.ApiVersionsResponseApiKey{}
		return resp
	}
	apis := b.listenerAPIs(l)
	resp.ApiKeys = make([]kmsg.ApiVersionsResponseApiKey, len(apis))
	for i := range apis {
		k, a := &resp.ApiKeys[i], &apis[i]
		k.ApiKey, k.MinVersion, k.MaxVersion = a.key, a.advertised, a.max
	}
	for _, f := range b.features {
		if f.Min == 0 && req.Version < 4 {
			continue // with older versions, clients reject a minimum of 0 (KAFKA-17011)
		}
		s := kmsg.NewApiVersionsResponseSupportedFeature()
		s.Name, s.MinVersion, s.MaxVersion = f.Name, f.Min, f.Max
		resp.SupportedFeatures = append(resp.SupportedFeatures, s)
	}
	if level := b.node.QuorumLevel(); level > 0 {
		out := kmsg.NewApiVersionsResponseFinalizedFeature()
		out.Name, out.MinVersionLevel, out.MaxVersionLevel = quorum.FeatureName, level, level
		resp.FinalizedFeatures = append(resp.FinalizedFeatures, out)
	}
	resp.FinalizedFeaturesEpoch = b.metadataOffset()
	for _, f := range b.image.Features() {
		if b.features.find(f.Name) == nil {
			continue
		}
		out := kmsg.NewApiVersionsResponseFinalizedFeature()
		out.Name, out.MinVersionLevel, out.MaxVersionLevel = f.Name, f.Level, f.Level
		resp.FinalizedFeatures = append(resp.FinalizedFeatures, out)
	}
	return resp
}

// validateApiVersions also tells a client that the address in its metadata belongs to another broker now (KIP-1242).
func (b *Broker) validateApiVersions(l engine.ListenerID, req *kmsg.ApiVersionsRequest) int16 {
	switch {
	case req.Version >= 3 && !(validClientWord(req.ClientSoftwareName) && validClientWord(req.ClientSoftwareVersion)),
		req.Version >= 5 && (req.ClusterID == nil) != (req.NodeID == -1):
		return kerr.InvalidRequest.Code
	case l != controllerListener && req.ClusterID != nil && (*req.ClusterID != b.cfg.ClusterID || req.NodeID != b.cfg.NodeID):
		return xkerr.RebootstrapRequired.Code
	}
	return 0
}

// unsupportedApiVersions answers an unknown version with a body of version 0. It
// contains only the range of this API, so that the client can retry with an older
// version (KIP-511).
func unsupportedApiVersions(a *api) *kmsg.ApiVersionsResponse {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.Version = 0
	resp.ErrorCode = kerr.UnsupportedVersion.Code
	k := kmsg.NewApiVersionsResponseApiKey()
	k.ApiKey, k.MinVersion, k.MaxVersion = a.key, a.min, a.max
	resp.ApiKeys = []kmsg.ApiVersionsResponseApiKey{k}
	return resp
}

// validClientWord checks the pattern of KIP-511: letters and digits, with dots
// and dashes between them.
func validClientWord(s string) bool {
	if s == "" {
		return false
	}
	for i := 0; i < len(s); i++ {
		c := s[i]
		alnum := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
		edge := i == 0 || i == len(s)-1
		if !alnum && (edge || c != '.' && c != '-') {
			return false
		}
	}
	return true
}
