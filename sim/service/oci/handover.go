package oci

import (
	"encoding/json"
	"fmt"
	"os"
)

// Keep lets another process with this cache get an image by its ID, without an engine or a registry.
func (s *Store) Keep(im *Image) error {
	if s.recall(im.ID) != nil { // a process may be reading the note
		return nil
	}
	text, _ := json.Marshal(im.note)
	return os.WriteFile(s.notePath(im.ID), text, 0o600)
}

// Kept returns an image after Keep.
func (s *Store) Kept(id string) (*Image, error) {
	im := s.recall(id)
	if im == nil {
		return nil, fmt.Errorf("the cache %s has no image %.19s for %s; simrun and its own image must have the same version and processor", s.dir, id, platform)
	}
	return im, nil
}
