// Package try shows that services and load commands run in images, which it makes of this computer's Python and bash. Run it
// after a change of sim/service/oci, or of images in sim/service/spec.
package try
