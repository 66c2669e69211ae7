package spec

import (
	"context"
	"os"
	"strings"

	"trial/sim/service/oci"
)

// pinsVariable replaces the images and builds of services: SERVICE=IMAGE, with commas between them.
const pinsVariable = "TRIAL_IMAGES"

func (s *Spec) applyPins() error {
	if s.ofEngine { // the pins name the services of a trial
		return nil
	}
	for pin := range strings.FieldsFuncSeq(os.Getenv(pinsVariable), func(r rune) bool { return r == ',' }) {
		name, image, _ := strings.Cut(pin, "=")
		v := s.Service(strings.TrimSuffix(name, previousSuffix))
		if v != nil && v.Name != name {
			v = v.Previous
		}
		for _, lent := range s.loadImages() {
			if lent.Name == name {
				v, lent.Container.Image, lent.Container.Build = lent, image, nil
			}
		}
		if v == nil || v.Container == nil || image == "" {
			return Place(pinsVariable).Errorf("%q does not name a service with an image; write SERVICE=IMAGE, as in db=postgres:17", pin)
		}
		v.Container.Image, v.Container.Build = image, nil
		if p := v.Previous; p != nil && !p.ownImage {
			p.Container.Image, p.Container.Build = image, nil
		}
	}
	return nil
}

// PinImages returns the value of TRIAL_IMAGES with which other computers pull the same images, by their digests. It is "" if no
// service needs a registry. The spec need not be complete.
func (s *Spec) PinImages(ctx context.Context) (string, error) {
	if len(s.withImages()) == 0 {
		return "", nil
	}
	store, err := openImages()
	if err == nil {
		err = s.chooseImages()
	}
	if err != nil {
		return "", err
	}
	var pins []string
	for _, v := range s.withImages() {
		image := v.Container.Image
		if _, isFile := oci.ParseFile(image); isFile {
			continue
		} else if image == "" {
			return "", v.Errorf("a pod cannot build service %s; give it an image in your registry, and run: docker compose build --push", v.Name)
		}
		pinned, err := store.Pin(ctx, image)
		if err != nil {
			return "", v.Errorf("the pods must pull the image %s of service %s: %v", image, v.Name, err)
		}
		pins = append(pins, v.ReleaseName()+"="+pinned)
	}
	return strings.Join(pins, ","), nil
}
