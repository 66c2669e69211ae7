package page

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"io"
	"strings"
)

// TimelineData returns the data of a page that Timeline has written, still compressed. It is "" for any other content.
func TimelineData(html []byte) string {
	before, after, _ := bytes.Cut(timeline, dataMark)
	text, begins := bytes.CutPrefix(html, before)
	text, ends := bytes.CutSuffix(text, after)
	if !begins || !ends {
		return ""
	}
	return string(text)
}

// EditTimeline returns a page that Timeline has written, with the data that edit makes of its own.
func EditTimeline(html []byte, edit func(data []byte) []byte) ([]byte, error) {
	text := TimelineData(html)
	if text == "" {
		return nil, errors.New("page: this is no timeline page")
	}
	packed, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(packed)
	if err != nil {
		return nil, err
	}
	var edited bytes.Buffer
	err = Timeline(&edited, edit(data))
	return edited.Bytes(), err
}
