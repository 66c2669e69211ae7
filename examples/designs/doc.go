// Package designs tests two designs for stateful consumers on simulated clients, each with a variant that fails. See
// docs/guide/simulated-clients.md.
package designs
