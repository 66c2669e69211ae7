package strimzi

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"trial/internal/file/kubeyaml"
	"trial/internal/file/textfile"
)

// MaxBytes is the largest size of all files that are loaded together.
const MaxBytes = 32 * textfile.MiB

// Further limits for all files together. They keep the reader below 1 GB of memory and a few seconds.
const (
	maxValues    = kubeyaml.MostValues
	maxRepeated  = 1_000_000 // values that aliases add; nested aliases multiply
	maxDepth     = 100
	maxResources = 20_000 // also the length of a list
	maxClusters  = 100
	maxErrors    = 50 // that are printed
)

// usage is what the files have used of the limits.
type usage struct {
	bytes, values, repeated, resources int
	anchors                            []*yaml.Node // those that contain the current node of checkTree
}

// admit returns the text of a file, or false if it cannot be parsed within the limits.
func (r *reader) admit(f File) (string, bool) {
	u := &r.used
	if u.bytes > MaxBytes || u.values > maxValues {
		return "", false // an earlier file has the error
	}
	if u.bytes += len(f.Data); u.bytes > MaxBytes {
		r.errs = append(r.errs, &Error{File: f.Name, Reason: textfile.TooLarge("all Strimzi files together", MaxBytes).Error()})
		return "", false
	}
	text, err := textfile.CheckedText(string(f.Data))
	if err != nil {
		r.errs = append(r.errs, &Error{File: f.Name, Reason: err.Error()})
		return "", false
	}
	u.values += kubeyaml.Values(text)
	if u.values > maxValues {
		r.errs = append(r.errs, &Error{File: f.Name, Reason: fmt.Sprintf("it is too large: the limit for all Strimzi files together is %d values", maxValues)})
	}
	return text, u.values <= maxValues
}

// count reports whether one more resource is within the limit.
func (r *reader) count(v value) bool {
	if r.used.resources++; r.used.resources == maxResources+1 {
		v.fail("too many resources: the limit is %d; leave out those of other clusters and programs", maxResources)
	}
	return r.used.resources <= maxResources
}

// checkTree reports whether the nodes of a document can be read: they are within the limits, and none is
// the placeholder of a template. via is the alias by which n was reached, nil if there is none.
func (v value) checkTree(n, via *yaml.Node, depth int) bool {
	u := &v.r.used
	if v.node = n; via != nil {
		v.node = via
		u.repeated += 1 + len(n.Value)/32 // a long text counts as several values
	}
	switch {
	case via != nil && u.repeated > maxRepeated:
		v.fail("the alias *%s repeats too much: the limit for all aliases is %d values", via.Value, maxRepeated)
		return false
	case depth > maxDepth:
		v.fail("the values are nested too deeply: the limit is %d levels", maxDepth)
		return false
	case n.Kind == yaml.AliasNode && slices.Contains(u.anchors, n.Alias):
		v.fail("the alias *%s contains itself", n.Value)
		return false
	case n.Kind == yaml.AliasNode:
		return v.checkTree(n.Alias, v.node, depth)
	case kubeyaml.IsAction(n):
		return !v.r.template(v.file, n.Line, "{{ }}")
	}
	if n.Anchor != "" {
		u.anchors = append(u.anchors, n)
		defer func() { u.anchors = u.anchors[:len(u.anchors)-1] }()
	}
	for _, child := range n.Content {
		if !v.checkTree(child, via, depth+1) {
			return false
		}
	}
	return true
}
