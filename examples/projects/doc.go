// Package projects has whole projects, with a Compose file or a manifest. Each has a mistake that simrun try finds.
package projects
