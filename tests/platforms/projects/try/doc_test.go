// Package try shows that services and load commands run in images, which it makes of this computer's Python and bash. Run it
// after a change of try/internal/oci, or of images in try/internal/spec.
package try
