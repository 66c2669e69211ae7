package wire

import "fmt"

// MetadataTopic is the name of the metadata log in requests (KIP-595).
const MetadataTopic = "__cluster_metadata"

// IsMetadataTopic reports whether a request names the metadata log, by its name or by Uuid.METADATA_TOPIC_ID.
func IsMetadataTopic(name string, id [16]byte) bool {
	return name == MetadataTopic || id == [16]byte{15: 1}
}

// maxTopicName is the maximum length of a topic name.
const maxTopicName = 249

// InvalidTopicName returns the reason why a topic name is invalid, with the text of Kafka's
// Topic.validate. It returns "" if the name is valid.
func InvalidTopicName(name string) string {
	const e = "Topic name is invalid: "
	switch {
	case name == "":
		return e + "the empty string is not allowed"
	case name == "." || name == "..":
		return fmt.Sprintf(e+"'%s' is not allowed", name)
	case len(name) > maxTopicName:
		return fmt.Sprintf(e+"the length of '%s' is longer than the max allowed length %d", name, maxTopicName)
	}
	for i := range len(name) {
		b := name[i]
		if !(b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9' || b == '.' || b == '_' || b == '-') {
			return fmt.Sprintf(e+"'%s' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'", name)
		}
	}
	return ""
}
