package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/authn"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// publish writes the images to files and to the registry. They are in the order of the architectures.
func (o *options) publish(images []v1.Image) error {
	index, err := newIndex(images)
	if err != nil {
		return err
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	fmt.Fprintf(o.output, "%s@%s\n", o.tag, digest)
	if o.dir != "" {
		for i, img := range images {
			file := filepath.Join(o.dir, "trial-linux-"+o.archs[i]+".tar")
			if err := tarball.WriteToFile(file, o.tag, img); err != nil {
				return err
			}
			fmt.Fprintf(o.output, "for docker load -i:   %s\n", file)
		}
		dir := filepath.Join(o.dir, "oci")
		if err := o.writeLayout(dir, index); err != nil {
			return err
		}
		fmt.Fprintf(o.output, "OCI image layout:     %s\n", dir)
	}
	if o.push {
		if err := remote.WriteIndex(o.tag, index, remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
			return fmt.Errorf("pushing %s: %w", o.tag, err)
		}
		fmt.Fprintf(o.output, "pushed to:            %s\n", o.tag.RegistryStr())
	}
	return nil
}

// writeLayout adds the image to an OCI image layout. It replaces an image with the same tag, and keeps others.
func (o *options) writeLayout(dir string, index v1.ImageIndex) error {
	const refName = "org.opencontainers.image.ref.name"
	p, err := layout.FromPath(dir)
	if os.IsNotExist(err) {
		p, err = layout.Write(dir, empty.Index)
	}
	if err != nil {
		return err
	}
	sameTag := func(d v1.Descriptor) bool { return d.Annotations[refName] == o.tag.TagStr() }
	return p.ReplaceIndex(index, sameTag, layout.WithAnnotations(map[string]string{refName: o.tag.TagStr()}))
}
