// Package page (internal) has the pages of Trial as files for a browser: the report of a trial, the timeline of a run, the live cluster
// of simrun play, and the cluster of simrun serve.
//
// Their sources are TypeScript below src. dist has the built pages, which Go embeds, so that `go install`
// needs no Node. [CONTRIBUTING.md] says how to change them.
//
// # Invariants
//
//   - a page is one file, without any remote resource
//   - text of a run reaches a page as data only, never as markup
//   - dist belongs to the sources: a test compares their hashes
//
// Not here: what the pages show (sim/report, sim/lessons/play, host/internal/monitor), and how they are served.
//
// [CONTRIBUTING.md]: ../../CONTRIBUTING.md
package page

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/base64"
	"errors"
	"io"
)

//go:embed dist/timeline.html
var timeline []byte

//go:embed dist/report.html
var report []byte

//go:embed dist/live.html
var live []byte

//go:embed dist/cluster.html
var cluster []byte

// dataMark is where a page has its data.
var dataMark = []byte("/*DATA*/")

// Timeline writes the timeline page with its data, which is the JSON text of the model that
// src/timeline/model.ts describes. The file has it compressed, in letters that mean nothing to HTML.
func Timeline(w io.Writer, data []byte) error { return fill(w, timeline, data) }

// Report is Timeline for the report of a trial, whose model is in src/report/model.ts.
func Report(w io.Writer, data []byte) error { return fill(w, report, data) }

// TimelineViewer returns the timeline page without data. A report fills it with a result of TimelineData.
func TimelineViewer() string { return string(timeline) }

func fill(w io.Writer, html, data []byte) error {
	before, after, found := bytes.Cut(html, dataMark)
	if !found {
		return errors.New("page: the page has no place for its data")
	}
	if _, err := w.Write(before); err != nil {
		return err
	}
	text := base64.NewEncoder(base64.StdEncoding, w)
	packed := gzip.NewWriter(text)
	if _, err := packed.Write(data); err != nil {
		return err
	}
	if err := packed.Close(); err != nil {
		return err
	}
	if err := text.Close(); err != nil {
		return err
	}
	_, err := w.Write(after)
	return err
}

// Live returns the page of the live cluster. The caller must not change it.
func Live() []byte { return live }

// Cluster returns the page of a cluster of simrun serve. The caller must not change it.
func Cluster() []byte { return cluster }

// Policy is the Content-Security-Policy for the pages that a server delivers: they load nothing, talk only to their
// server, and other sites cannot show them in a frame.
const Policy = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; font-src data:; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
