package strimzi

import (
	"encoding/base64"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// secret is a Secret of Kubernetes. Its content is checked only if another resource refers to it.
// Messages never quote its values.
type secret struct {
	value
	name, namespace string
	used            bool
}

// addSecret remembers a Secret. One that sops has encrypted counts as missing.
func (r *reader) addSecret(doc value, top []field) {
	meta, ok := find(top, "metadata")
	if _, encrypted := find(top, "sops"); !ok || encrypted || meta.node.Kind != yaml.MappingNode {
		return
	}
	s := secret{value: doc}
	for _, f := range present(meta.fields()) {
		switch f.name {
		case "name":
			s.name = f.node.Value
		case "namespace":
			s.namespace = f.node.Value
		}
	}
	r.secrets = append(r.secrets, s)
}

// secret returns the Secret with this name in a namespace, or nil. A resource without a namespace
// may be in any of them. Of several the last counts, as after kubectl apply.
func (r *reader) secret(namespace, name string) *secret {
	for i, s := range slices.Backward(r.secrets) {
		if s.name == name && (s.namespace == namespace || s.namespace == "" || namespace == "") {
			r.secrets[i].used = true
			return &r.secrets[i]
		}
	}
	return nil
}

// ignoreUnusedSecrets lists the Secrets that the cluster has not used, and prepares for the next cluster.
func (r *reader) ignoreUnusedSecrets() {
	for i, s := range r.secrets {
		if !s.used {
			r.ignore("Secret " + s.name)
		}
		r.secrets[i].used = false
	}
}

// entry returns the field with a key, from stringData or else from data.
func (s *secret) entry(key string) (field, bool) {
	top := present(s.fields())
	for _, name := range []string{"stringData", "data"} {
		if section, ok := find(top, name); ok {
			if f, ok := find(section.secretFields(), key); ok {
				return f, true
			}
		}
	}
	return field{}, false
}

// decode returns the value of an entry. The result is false after an error.
func (s *secret) decode(f field) (string, bool) {
	text, ok := f.text() // word would take {{ in a password for a placeholder
	if ok && text == "" {
		f.fail("%s must not be empty", f.path)
		return "", false
	}
	if !ok || strings.HasPrefix(f.path, "stringData.") {
		return text, ok
	}
	plain, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(plain) == 0 {
		f.fail("%s of Secret %s is not base64; encode it, or write it under stringData", f.path, s.name)
		return "", false
	}
	return string(plain), true
}

// secretFields is fields for a value that may contain a password.
func (v value) secretFields() []field {
	if v.node.Kind != yaml.MappingNode {
		v.fail("%s must be a mapping", v.path)
		return nil
	}
	return v.fields()
}
