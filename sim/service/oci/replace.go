package oci

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"

	"trial/sim/verdict"
)

// identity has the digests that prove an image to be the same as an engine's copy. A tag proves nothing: the engine may have a new
// build, and the registry or the cache an old one.
type identity []string

// identify returns the id of a copy, and the digests with which it was pulled or pushed. The id is the digest of the configuration
// in the classic store, and that of the manifest or index in the containerd store.
func (e engine) identify(ctx context.Context, id string) identity {
	var details struct {
		RepoDigests []string
		Descriptor  struct{ Annotations map[string]string }
	}
	text, _ := e.ask(ctx, "image", "inspect", "--format", "{{json .}}", id)
	_ = json.Unmarshal([]byte(text), &details) // without details only the id counts
	digests := identity{"sha256:" + hexOf(id)}
	for _, reference := range details.RepoDigests {
		_, digest, _ := strings.Cut(reference, "@")
		digests = append(digests, digest)
	}
	digests = append(digests, details.Descriptor.Annotations["config.digest"])
	return slices.DeleteFunc(slices.Compact(digests), func(digest string) bool { return digest == "" })
}

// matches takes Image.ID and Image.Digest.
func (x identity) matches(id, digest string) bool {
	return slices.Contains(x, id) || slices.Contains(x, digest)
}

// replace gets the same image as an engine's copy from another source. The containerd store may lack the layers that it had unpacked
// before a pull, and each store may have only another platform of an index.
func (s *Store) replace(ctx context.Context, title string, ref name.Reference, want identity, others []engine) (*Image, error) {
	for _, e := range others {
		id, has := e.find(ctx, title)
		if !has {
			continue
		}
		im, err := s.fromEngine(ctx, e, title, id)
		if err == nil && want.matches(im.ID, im.Digest) {
			return im, nil
		}
	}
	places := []name.Reference{ref}
	for _, digest := range want { // the tag may have moved
		places = append(places, ref.Context().Digest(digest))
	}
	for _, place := range places {
		if im := s.recall(place.Name()); im != nil && want.matches(im.ID, im.Digest) {
			return im, nil
		}
	}
	im, ofTag := s.pull(ctx, title, ref, want)
	if ofTag == nil {
		return im, nil
	}
	for _, place := range places[1:] {
		im, err := s.pull(ctx, title, place, want)
		if err == nil {
			return im, nil
		}
	}
	return nil, fmt.Errorf("no other source has the same image: %w", ofTag)
}

// doubt adds to Store.Doubts.
func (s *Store) doubt(subject, format string, args ...any) {
	s.Doubts = append(s.Doubts, verdict.Shortfall{Code: "image-replaced", Subject: subject,
		Text: fmt.Sprintf(format, args...) + "; start the engine, or set TRIAL_CONTAINER_ENGINE=none"})
}

// lastSeenPath is the file with the ID that a name had in an engine at the last look.
func (s *Store) lastSeenPath(e engine, reference string) string {
	return s.notePath(e.name + " " + fullName(reference))
}

// doubtStopped records a doubt for each stopped engine in passed, because it may have a newer image. Many computers have an
// unused client, so an engine counts only if the user has chosen it, or if it had another image with this name.
func (s *Store) doubtStopped(ctx context.Context, passed []engine, reference string, im *Image) {
	for _, e := range passed {
		last, err := os.ReadFile(s.lastSeenPath(e, reference))
		inUse := err == nil || s.Engine == e.name
		same := string(last) == im.ID || strings.Contains(reference, "@")
		switch {
		case !inUse || same:
		case e.works(ctx):
			_ = os.Remove(s.lastSeenPath(e, reference))
		default:
			s.doubt("lookup of the image "+reference, "%s does not respond, and may have a different %s from the one that ran", e.name, reference)
		}
	}
}
