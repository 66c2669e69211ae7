package oci

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// locate returns where a registry has an image.
func (s *Store) locate(reference string) (name.Reference, error) {
	ref, err := name.ParseReference(reference)
	if err != nil || reference[0] == '-' {
		return nil, errors.New("that is not an image name; write one such as postgres:17, oci:DIR or docker-archive:FILE")
	} else if s.Mirror == "" {
		return ref, nil
	}
	repository, err := name.NewRepository(s.Mirror+"/"+ref.Context().RepositoryStr(), name.StrictValidation)
	if err != nil {
		return nil, fmt.Errorf("the mirror %q is not a registry; write HOST:PORT or HOST/PATH", s.Mirror)
	} else if _, pinned := ref.(name.Digest); pinned {
		return repository.Digest(ref.Identifier()), nil
	}
	return repository.Tag(ref.Identifier()), nil
}

// describe gets a manifest with the credentials of Docker or Podman.
func describe(ctx context.Context, ref name.Reference) (*remote.Descriptor, error) {
	registry := ref.Context().RegistryStr()
	found, err := remote.Get(ref, remote.WithContext(ctx), remote.WithPlatform(platform), remote.WithAuthFromKeychain(logins))
	if refusal, ok := errors.AsType[*transport.Error](err); ok {
		switch refusal.StatusCode {
		case http.StatusUnauthorized, http.StatusForbidden:
			return nil, fmt.Errorf("%s denied access; check its name, or log in with: docker login %[1]s", registry)
		case http.StatusNotFound:
			return nil, fmt.Errorf("%s does not have it; check its name and tag", registry)
		}
	}
	return found, err
}

// Pin returns the reference by digest of the image that a registry has now.
func (s *Store) Pin(ctx context.Context, reference string) (string, error) {
	ref, err := s.locate(reference)
	if err != nil {
		return "", err
	}
	found, err := describe(ctx, ref)
	if err != nil {
		return "", err
	}
	return ref.Context().Digest(found.Digest.String()).Name(), nil
}

// pull refuses another image than want, unless that is nil.
func (s *Store) pull(ctx context.Context, title string, ref name.Reference, want identity) (*Image, error) {
	registry := ref.Context().RegistryStr()
	if want == nil {
		fmt.Fprintf(s.Progress, "pulling %s from %s\n", title, registry)
	}
	found, err := describe(ctx, ref)
	if err != nil {
		return nil, err
	}
	im, err := found.Image()
	if err != nil {
		return nil, err
	}
	id, err := im.ConfigName()
	if err != nil {
		return nil, err
	} else if want != nil && !want.matches(id.String(), found.Digest.String()) {
		return nil, fmt.Errorf("%s has a different image with this name", registry)
	}
	return s.add(im, title, ref.Name(), found.Digest.String())
}
