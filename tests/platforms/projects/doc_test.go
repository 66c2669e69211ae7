// Package projects tries the projects of examples/projects, with their Compose files, images and manifests. Run it after a change of
// sim/service/project or oci, or of probes and rollouts in sim/linux. It needs root, and takes about an hour of CPU time.
package projects
