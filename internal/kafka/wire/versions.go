package wire

import "github.com/twmb/franz-go/pkg/kmsg"

const (
	keyControlledShutdown = 7
	keyApiVersions        = 18
)

// apiKey is the information about an API key that is needed to encode and decode frames.
type apiKey struct {
	known         bool
	maxVersion    int16
	firstFlexible int16 // version; maxVersion+1 if there is none
}

// apiKeys is indexed by API key. It is not changed after its initialization.
var apiKeys = func() []apiKey {
	var keys []apiKey
	for key := int16(0); key < kmsg.MaxKey+1; key++ {
		var k apiKey
		if req := kmsg.RequestForKey(key); req != nil {
			k = apiKey{known: true, maxVersion: req.MaxVersion()}
			for ; k.firstFlexible <= k.maxVersion; k.firstFlexible++ {
				if req.SetVersion(k.firstFlexible); req.IsFlexible() {
					break
				}
			}
		}
		keys = append(keys, k)
	}
	return keys
}()

// MaxVersion returns the newest version of an API key that can be decoded, or false if the key is
// unknown.
func MaxVersion(key int16) (version int16, ok bool) {
	if key < 0 || int(key) >= len(apiKeys) || !apiKeys[key].known {
		return -1, false
	}
	return apiKeys[key].maxVersion, true
}

// requestHeaderVersion returns 2 for flexible versions (KIP-482) and otherwise 1. Only
// ControlledShutdown version 0 has header version 0, without a client id.
func requestHeaderVersion(key, version int16) int {
	switch {
	case key == keyControlledShutdown && version == 0:
		return 0
	case flexible(key, version):
		return 2
	}
	return 1
}

// responseHeaderVersion returns 1 for flexible versions and otherwise 0. It is always 0 for
// ApiVersions, because the client does not know the broker's versions yet (KIP-511).
func responseHeaderVersion(key, version int16) int {
	if key != keyApiVersions && flexible(key, version) {
		return 1
	}
	return 0
}

func flexible(key, version int16) bool {
	_, ok := MaxVersion(key)
	return ok && version >= apiKeys[key].firstFlexible
}
