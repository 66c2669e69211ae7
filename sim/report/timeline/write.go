package timeline

import (
	"encoding/json"
	"io"

	"trial/sim/page"
)

// Write writes the timeline page with its data: one file that needs no other.
func Write(w io.Writer, d *Doc) error {
	data, err := json.Marshal(d)
	if err != nil {
		return err
	}
	return page.Timeline(w, data)
}
